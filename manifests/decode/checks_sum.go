package decode

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// sumCheck returns model.Check.Sum. It leaves out the values in texts: a token or a fact that is new in each
// run must not look like an edit, which would end a hold each time.
func sumCheck(written *yaml.Node, c *model.Check) string {
	text := fmt.Sprintln(spellWritten(written), c.Patience, c.Tries, c.TrySleep, c.Passes)
	return fmt.Sprintf("%x", sha256.Sum256([]byte(text)))
}

// spellWritten returns the texts of a node with their expressions. The layout and the order of keys do not count.
func spellWritten(n *yaml.Node) string {
	n = parse.Target(n)
	var parts []string
	switch n.Kind {
	case yaml.MappingNode:
		for key, under := range parse.Pairs(n) {
			parts = append(parts, key.Value+" "+spellWritten(under))
		}
		slices.Sort(parts)
	case yaml.SequenceNode:
		for _, item := range n.Content {
			parts = append(parts, spellWritten(item))
		}
	default:
		return strconv.Quote(strings.TrimSpace(n.Value))
	}
	return fmt.Sprintf("%d%s", len(parts), parts)
}
