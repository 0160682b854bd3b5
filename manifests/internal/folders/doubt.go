package folders

import (
	"regexp"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
)

// Doubt is a property's `doubtful` rule: a pattern for values that are valid but probably mistaken, and the message to
// show.
type Doubt struct {
	Pattern *regexp.Regexp
	Message string
}

func (r reader) readDoubt(n *yaml.Node) *Doubt {
	pattern, message := parse.Lookup(n, "pattern"), parse.Lookup(n, "message")
	if pattern == nil || message == nil || len(parse.Flatten(n)) != 4 {
		r.refuse("vars", n, "doubtful has the keys pattern and message", "write doubtful: {pattern: PATTERN, message: TEXT}")
		return nil
	}
	text, ok := r.shape("vars").ReadText(message, "a message")
	d := &Doubt{Pattern: r.readPattern(pattern), Message: text.Text}
	if !ok || d.Pattern == nil {
		return nil
	}
	return d
}
