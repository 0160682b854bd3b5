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
func (c *command) show(text *commandText) string {
	hidden, found := slices.Clone(text.placeholders), false
	for i := range hidden {
		value := c.w.Commands.Redact.Redact(hidden[i].Text)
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

// hasOnlyValueEscapes reports whether the command has values, and no backslash outside them. A raw value counts as written.
func (t *commandText) hasOnlyValueEscapes() bool {
	isRawEscape := func(h model.Placeholder) bool { return h.Raw && strings.Contains(h.Text, `\`) }
	return len(t.placeholders) > 0 && !strings.Contains(t.line, `\`) && !slices.ContainsFunc(t.placeholders, isRawEscape)
}
