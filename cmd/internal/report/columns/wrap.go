package columns

import "strings"

// minWrapped is how many columns a text needs at least to be wrapped at spaces.
const minWrapped = 20

// leastIndent is the indentation of a line whose first word is too long for a deeper one.
const leastIndent = 4

// Wrap breaks a text at spaces where a terminal of so many columns would break it inside
// a word. The text begins at column start, its further lines are indented. With 0
// columns the text stays as it is.
func Wrap(text string, start, indent, columns int) string {
	if columns-indent < minWrapped || start+Cells(text) <= columns {
		return text
	}
	var b strings.Builder
	column := start
	for i, word := range strings.Split(text, " ") {
		n := Cells(word)
		switch {
		case i == 0:
		case column+1+n > columns:
			column = indent
			if indent+n > columns {
				column = min(indent, leastIndent)
			}
			b.WriteString("\n" + strings.Repeat(" ", column))
		default:
			b.WriteByte(' ')
			column++
		}
		b.WriteString(word)
		column += n
	}
	return b.String()
}
