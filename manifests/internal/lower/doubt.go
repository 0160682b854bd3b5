package lower

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/folders"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model/value"
)

// noteDoubtful adds a note at each string of a property that is written as its type doubts. A value that an
// expression inserts does not count, because a password may have any text.
func (l *lowering) noteDoubtful(in *instance, v folders.Variable) {
	g, isGiven := in.given[v.Name]
	if v.Doubtful == nil || !isGiven || in.Off != "" {
		return
	}
	result, _, _ := l.env.Value(in.scope, v.Name)
	remains := false // the written text may be an escape, or a part of an expression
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

// visitScalars visits each scalar below a node once, however many aliases lead to it.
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
