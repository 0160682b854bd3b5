package render

import (
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
)

// escapeLines returns a text of several lines that is safe in every format: its
// colours are removed, and line ends and tabs are the only control characters left.
func escapeLines(text string) string {
	all := splitLines(escape.StripColors(text))
	for i, line := range all {
		all[i] = escape.Line(strings.TrimSuffix(line, "\r"))
	}
	return strings.Join(all, "\n")
}

// splitLines returns the lines of a text, without the empty ones at its end.
func splitLines(text string) []string {
	text = strings.TrimRight(text, "\r\n")
	if text == "" {
		return nil
	}
	return strings.Split(text, "\n")
}
