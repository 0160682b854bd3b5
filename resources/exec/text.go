package exec

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// commandText is a command for people. It keeps the command's placeholders: a provider
// quotes a value for its place, and a redactor may not find it in that form.
type commandText struct {
	filled       string // with all values
	shell        []string
	line         string
	placeholders []model.Placeholder
}

// show returns the text of a command. Each value that holds a secret is redacted before
// the provider puts it in. The secrets are known once the whole manifest is loaded.
func (c *command) show(text *commandText) string { return c.showWith(c.w.Commands.Redact, text) }

func (c *command) showWith(redactor model.Redactor, text *commandText) string {
	hidden, found := slices.Clone(text.placeholders), false
	for i := range hidden {
		value := redactor.Redact(hidden[i].Text)
		found = found || value != hidden[i].Text
		hidden[i].Text = value
	}
	if !found {
		return text.filled
	}
	_, shown, err := c.fill(text.shell, text.line, hidden)
	if err != nil {
		return "***"
	}
	return strings.TrimSuffix(shown, "\n")
}

// blankValueEscapes returns shell.Rule.Written for a text. It is "" unless the text is the resource's own command. A raw value
// counts as written.
func (c *command) blankValueEscapes(text string) string {
	hasEscape := func(h model.Placeholder) bool { return !h.Raw && strings.Contains(h.Text, `\`) }
	if c.text.filled != strings.TrimSuffix(text, "\n") || !slices.ContainsFunc(c.text.placeholders, hasEscape) {
		return ""
	}
	blanked := slices.Clone(c.text.placeholders)
	for i, h := range blanked {
		if hasEscape(h) {
			blanked[i].Text = strings.ReplaceAll(h.Text, `\`, "/")
		}
	}
	_, written, _ := c.fill(c.text.shell, c.text.line, blanked) // it has succeeded with the real values
	return written
}
