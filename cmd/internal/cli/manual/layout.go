package manual

import (
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/columns"
)

func (m *Manual) layOut(blocks []block) string {
	var text strings.Builder
	for i, b := range blocks {
		if i > 0 && (b.marker == "" || blocks[i-1].marker == "") {
			text.WriteByte('\n')
		}
		switch {
		case b.level > 0:
			text.WriteString(m.embolden(strings.Repeat("#", b.level)+" "+b.text) + "\n")
		case b.code != nil: // not indented, so that a script or a here-document can be copied
			rule := strings.Repeat("_", m.Columns/2) + "\n"
			text.WriteString(rule + strings.Join(b.code, "\n") + "\n" + rule)
		case b.rows != nil:
			text.WriteString(m.layOutTable(b.rows))
		default:
			text.WriteString(m.hang(b.marker, replaceMarkup(b.text, m.wordLink)))
		}
	}
	return text.String()
}

// wordLink formats a Markdown link as its text followed by the help topic, URL or source file.
func (m *Manual) wordLink(text, target string) string {
	file, _, _ := strings.Cut(target, "#")
	switch topic := m.findTopic(file); {
	case file == "":
	case strings.Contains(file, "://"):
		return text + " <" + target + ">"
	case topic != "":
		target = "help " + topic + target[len(file):]
	default:
		target = strings.ReplaceAll(file, "../", "") + " in the source"
	}
	return text + " [" + target + "]"
}

// hang wraps text after head, with a hanging indent as wide as head.
func (m *Manual) hang(head, text string) string {
	indent := columns.Cells(head)
	return strings.TrimRight(head+columns.Wrap(text, indent, indent, m.Columns), " ") + "\n"
}

func (m *Manual) embolden(text string) string {
	if m.Color {
		return "\x1b[1m" + text + "\x1b[0m"
	}
	return text
}
