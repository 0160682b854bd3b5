package render

import (
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/model/value"
)

// escapeForEdition re-escapes all strings below n for a later edition, which treats more ${…} forms as expressions than
// edition 1. isContent is true if n is a file's `content`.
func escapeForEdition(n *yaml.Node, edition int, isContent bool) {
	for i, child := range n.Content {
		escapeForEdition(child, edition, n.Kind == yaml.MappingNode && i%2 == 1 && n.Content[i-1].Value == "content")
	}
	if !strings.Contains(n.Value, "${") {
		return
	}
	from, to := value.Rendered(1), value.Rendered(edition)
	from.Content, to.Content = isContent, isContent
	pieces := strings.Split(n.Value, value.Redacted)
	for i, piece := range pieces {
		if parts, _ := from.Parse(piece); len(parts) == 1 { // a fully escaped string parses as one literal part
			pieces[i] = to.Escape(parts[0].Text)
		}
	}
	n.Value = strings.Join(pieces, value.Redacted)
}
