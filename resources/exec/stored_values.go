package exec

import (
	"encoding/json"
	"strings"

	"github.com/settle-cm/settle/providers/posix"
)

// MapStoredValues returns a stored rollback command (model.UndoTarget.Detail) in which change has replaced each value
// that may contain a secret. change gets the values unquoted, and a variable as NAME=VALUE. If a value of the command
// line changes, the result lacks the quoted forms, and the rollback builds them again.
func MapStoredValues(detail string, change func(string) string) string {
	var s stored
	if json.Unmarshal([]byte(detail), &s) != nil {
		return detail
	}
	for i := range s.Placeholders {
		p := &s.Placeholders[i]
		if text := change(p.Text); text != p.Text {
			p.Text, s.Argv, s.Text = text, nil, ""
		}
	}
	for i, word := range s.Argv {
		if text := change(string(word)); text != string(word) && s.Line == "" { // with Line, a word may be a shell text
			s.Argv[i], s.Text = []byte(text), ""
		}
	}
	for i, variable := range s.Environment {
		s.Environment[i] = []byte(change(string(variable)))
	}
	if s.Stdin != nil {
		s.Stdin = []byte(change(string(s.Stdin)))
	}
	text, _ := json.Marshal(s) // cannot fail for this type
	return string(text)
}

// rebuildCommandLine restores what MapStoredValues has removed. After an error, the command has no words.
func (c *command) rebuildCommandLine() {
	if len(c.argv) == 0 && c.text.line != "" {
		if argv, filled, err := c.fill(c.text.shell, c.text.line, c.text.placeholders); err == nil {
			c.argv, c.text.filled = argv, strings.TrimSuffix(filled, "\n")
		}
	}
	if c.text.filled == "" && len(c.argv) > 0 {
		c.text.filled = posix.Join(c.argv)
	}
}
