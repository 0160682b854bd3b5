package lower

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/folders"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model/value"
)

// noteDoubtful reports each string literal in a property that matches the type's `doubtful` pattern. Values inserted by
// expressions are ignored, because a password can contain anything.
func (l *lowering) noteDoubtful(in *instance, v folders.Variable) {
	g, isGiven := in.given[v.Name]
	if v.Doubtful == nil || !isGiven || in.Off != "" {
		return
	}
	result, _, _ := l.env.Value(in.scope, v.Name)
	remains := false // the evaluated value must match too: the source may be an escape or expression
	value.EachScalar(result, func(scalar any) { remains = remains || v.Doubtful.Pattern.MatchString(show(scalar)) })
	if !remains {
		return
	}
	subject := entry.Subject{ID: in.id, Property: v.Name}
	visitScalars(g.Node, map[*yaml.Node]bool{}, func(n *yaml.Node) {
		if v.Doubtful.Pattern.MatchString(n.Value) {
			l.sink.Note(subject.Problem(g.by.Frame.File.Pos(n), firstParagraph(v.Doubtful.Message), ""))
		}
	})
}

// visitScalars calls visit once for each scalar below n, even if several YAML aliases lead to it.
func visitScalars(n *yaml.Node, seen map[*yaml.Node]bool, visit func(*yaml.Node)) {
	n = parse.Target(n)
	if seen[n] {
		return
	}
	seen[n] = true
	if n.Kind == yaml.ScalarNode {
		visit(n)
	}
	for _, below := range n.Content {
		visitScalars(below, seen, visit)
	}
}
