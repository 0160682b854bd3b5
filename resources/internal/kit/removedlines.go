package kit

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// HideRemovedLines returns the diff that another program has made, as Differ shows that of a text with a secret.
func HideRemovedLines(diff string, redact model.Redactor) string {
	lines := strings.Split(diff, "\n")
	var added []string
	for _, line := range lines {
		if text, isAdded := strings.CutPrefix(line, "+"); isAdded {
			added = append(added, text)
		}
	}
	hide := removedLine(strings.Join(added, "\n"), redact, true)
	hasHeader := len(lines) > 1 && strings.HasPrefix(lines[0], "--- ") && strings.HasPrefix(lines[1], "+++ ")
	for i, line := range lines {
		if text, isRemoved := strings.CutPrefix(line, "-"); isRemoved && (i > 0 || !hasHeader) {
			lines[i] = "-" + hide(text)
		}
	}
	return strings.Join(lines, "\n")
}
