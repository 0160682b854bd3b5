package manual

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// block is a Markdown heading, paragraph, list item, code block or table. The manual uses no other block types.
type block struct {
	section string // heading of the section that contains the block
	level   int    // heading level; 0 for other blocks
	marker  string // list marker, including indentation
	text    string
	code    []string
	rows    [][]string // table rows, header first
}

// toTop is the relative path from a page of the guide to the repository root.
const toTop = "../../../"

var (
	headingMark = model.Pattern(`^#+ `)
	itemMark    = model.Pattern(`^ *(-|\d+\.) `)
	// linkOrCode matches a code span, a link (capturing text and target) or a bold marker. Code spans match first, so that
	// their content is not treated as markup.
	linkOrCode = model.Pattern("`[^`]*`" + `|!?\[([^\[\]]+)\]\(([^)\s]*)\)|\*\*`)
)

func parse(page string) (blocks []block) {
	lines := strings.Split(strings.ReplaceAll(page, "\r\n", "\n"), "\n")
	section := ""
	for len(lines) > 0 {
		b, n := parseBlock(lines)
		if b.level > 0 {
			section = b.text
		}
		b.section, lines = section, lines[min(n, len(lines)):]
		if b.text != "" || len(b.code)+len(b.rows) > 0 {
			blocks = append(blocks, b)
		}
	}
	return blocks
}

// parseBlock returns the first block and the number of its lines. A comment or an empty line gives an empty block.
func parseBlock(lines []string) (b block, n int) {
	countUntil := func(from int, isEnd func(line string) bool) int {
		for from < len(lines) && !isEnd(lines[from]) {
			from++
		}
		return from
	}
	switch first := lines[0]; {
	case first == "":
		return b, 1
	case strings.HasPrefix(first, "<!--"):
		return b, countUntil(0, func(line string) bool { return strings.HasSuffix(line, "-->") }) + 1
	case strings.HasPrefix(first, "```"):
		n = countUntil(1, func(line string) bool { return line == "```" })
		return block{code: lines[1:n]}, n + 1
	case headingMark().MatchString(first):
		marks, text, _ := strings.Cut(first, " ")
		return block{level: len(marks), text: text}, 1
	case first[0] == '|':
		n = countUntil(1, func(line string) bool { return !strings.HasPrefix(line, "|") })
		return block{rows: parseTable(lines[:n])}, n
	}
	n, b.marker = countUntil(1, endsParagraph), itemMark().FindString(lines[0])
	b.text = lines[0][len(b.marker):]
	for _, line := range lines[1:n] {
		b.text += " " + strings.TrimSpace(line)
	}
	return b, n
}

func endsParagraph(line string) bool {
	return line == "" || strings.HasPrefix(line, "<!--") || strings.HasPrefix(line, "```") || itemMark().MatchString(line) || headingMark().MatchString(line)
}

func parseTable(lines []string) (rows [][]string) {
	const escapedBar = "\x00"
	for i, line := range lines {
		cells := strings.Split(strings.TrimSuffix(strings.ReplaceAll(line[1:], `\|`, escapedBar), "|"), "|")
		for n := range cells {
			cells[n] = strings.ReplaceAll(strings.TrimSpace(cells[n]), escapedBar, "|")
		}
		if i != 1 { // skip the separator below the header
			rows = append(rows, cells)
		}
	}
	return rows
}

// replaceMarkup removes bold markers, and replaces each link with the result of word.
func replaceMarkup(text string, word func(text, target string) string) string {
	return linkOrCode().ReplaceAllStringFunc(text, func(found string) string {
		switch found[0] {
		case '`':
			return found
		case '*':
			return ""
		}
		link := linkOrCode().FindStringSubmatch(found)
		return word(link[1], link[2])
	})
}

// removeMarkup converts inline Markdown to plain text.
func removeMarkup(text string) string {
	return strings.ReplaceAll(replaceMarkup(text, func(text, _ string) string { return text }), "`", "")
}
