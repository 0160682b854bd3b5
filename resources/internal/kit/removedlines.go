package kit

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// HideRemovedLines redacts the removed lines in a diff from another program, as Differ does for a file with a secret.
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
