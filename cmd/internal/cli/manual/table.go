package manual

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// gap is the padding before each column.
const gap = "  "

// column holds a table column's sizes, in bytes, which is how model.Wrap measures.
type column struct {
	width  int
	least  int // minimum width: the longest word, or more for long cells
	volume int // total length of all cells
}

// layOutTable formats a table, wrapping its cells. If the columns do not fit, each row becomes a list item.
func (m *Manual) layOutTable(source [][]string) string {
	rows := make([][]string, len(source))
	for i, row := range source {
		rows[i] = make([]string, len(source[0]))
		for n := range min(len(row), len(rows[i])) {
			rows[i][n] = replaceMarkup(row[n], m.wordLink)
		}
	}
	fitted := fitColumns(measureColumns(rows), m.Columns)
	if fitted == nil {
		return m.listRows(rows)
	}
	var rule, body []string
	for _, c := range fitted {
		rule = append(rule, strings.Repeat("-", c.width))
	}
	between := ""
	for _, row := range rows[1:] {
		lines := layOutRow(row, fitted)
		if strings.Count(lines, "\n") > 1 {
			between = "\n"
		}
		body = append(body, lines)
	}
	return layOutRow(rows[0], fitted) + layOutRow(rule, fitted) + strings.Join(body, between)
}

func measureColumns(rows [][]string) []column {
	const mostLines, readable = 6, 30
	all := make([]column, len(rows[0]))
	for _, row := range rows {
		for n, cell := range row {
			c := &all[n]
			c.width, c.least, c.volume = max(c.width, len(cell)), max(c.least, min(len(cell)/mostLines, readable)), c.volume+len(cell)
			for word := range strings.FieldsSeq(cell) {
				c.least = max(c.least, len(word))
			}
		}
	}
	return all
}

// fitColumns repeatedly narrows the column that gains the fewest lines, until the table fits in room. It returns nil if
// that is impossible.
func fitColumns(all []column, room int) []column {
	var loose []*column
	for n := range all {
		loose, room = append(loose, &all[n]), room-len(gap)-all[n].width
	}
	for ; room < 0; room++ {
		loose = slices.DeleteFunc(loose, func(c *column) bool { return c.width <= c.least })
		if len(loose) == 0 {
			return nil
		}
		slices.MinFunc(loose, func(a, b *column) int { return cmp.Compare(a.volume*b.width*b.width, b.volume*a.width*a.width) }).width--
	}
	return all
}

func layOutRow(row []string, all []column) string {
	var lines []string
	start := len(gap)
	for n, cell := range row {
		for i, part := range model.Wrap(cell, all[n].width) {
			if i == len(lines) {
				lines = append(lines, "")
			}
			lines[i] = fmt.Sprintf("%-*s%s", start, lines[i], part)
		}
		start += all[n].width + len(gap)
	}
	return strings.Join(lines, "\n") + "\n"
}

func (m *Manual) listRows(rows [][]string) string {
	var text strings.Builder
	for _, row := range rows[1:] {
		marker := "- "
		for n, cell := range row {
			if cell != "" {
				text.WriteString(m.hang(marker, strings.TrimPrefix(rows[0][n]+": ", ": ")+cell))
				marker = "    "
			}
		}
	}
	return text.String()
}
