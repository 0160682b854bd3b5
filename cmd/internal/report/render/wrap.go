package render

import (
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/columns"
	"github.com/settle-cm/settle/model"
)

func wrapLines(text []byte, width int) (wrapped []byte) {
	for _, line := range splitLines(string(text)) {
		wrapped = append(wrapped, columns.Wrap(line, 0, detailIndent, width)+"\n"...)
	}
	return wrapped
}

// countedWords matches one count in a summary line, such as "2 may run".
var countedWords = model.Pattern(`\d+( [a-z]+){1,2}(,|$)`)

// wrapCounts wraps a summary line without separating a number from its label.
func wrapCounts(summary string, width int) string {
	const glue = "\u00a0"
	glued := countedWords().ReplaceAllStringFunc(summary, func(count string) string { return strings.ReplaceAll(count, " ", glue) })
	return strings.ReplaceAll(columns.Wrap(glued, 0, 2, width), glue, " ")
}

// WrapMessage wraps each line of message, leaving room for a prefix that is prefix columns wide.
func WrapMessage(message string, prefix, width int) string {
	lines := splitLines(message)
	for i, line := range lines {
		lines[i] = columns.Wrap(line, 0, 2, max(width-prefix, 0))
	}
	return strings.Join(lines, "\n")
}
