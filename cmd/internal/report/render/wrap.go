package render

import (
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/columns"
)

// wrapLines wraps each line of a text.
func wrapLines(text []byte, width int) (wrapped []byte) {
	for _, line := range splitLines(string(text)) {
		wrapped = append(wrapped, columns.Wrap(line, 0, detailIndent, width)+"\n"...)
	}
	return wrapped
}

// WrapMessage wraps each line of a message that is printed after a prefix of so many columns.
func WrapMessage(message string, prefix, width int) string {
	lines := splitLines(message)
	for i, line := range lines {
		lines[i] = columns.Wrap(line, 0, 2, max(width-prefix, 0))
	}
	return strings.Join(lines, "\n")
}
