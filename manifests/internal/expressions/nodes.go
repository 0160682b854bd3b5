// Package expressions finds ${…} expressions in the YAML nodes and strings of a manifest, without evaluating them. It
// also detects text that only looks like an expression, and formats the errors. Package eval calls it. Start at Paths and
// Names.
package expressions

import (
	"iter"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model/value"
)

// AreIn reports whether a node or one of its children may contain an expression.
func AreIn(n *yaml.Node) bool {
	n = parse.Target(n)
	return n.Kind == yaml.ScalarNode && value.HasExpression(n.Value) || slices.ContainsFunc(n.Content, AreIn)
}

// Paths yields every path, such as var.a.b, in the expressions of n and its children, including paths in brackets and in
// computed expressions.
func Paths(n *yaml.Node) iter.Seq[*value.Expr] {
	return func(yield func(*value.Expr) bool) { yieldPaths(n, yield) }
}

func yieldPaths(n *yaml.Node, yield func(*value.Expr) bool) bool {
	n = parse.Target(n)
	if n.Kind == yaml.ScalarNode && value.HasExpression(n.Value) {
		parts, _ := value.Parse(n.Value)
		for _, p := range parts {
			if p.Expr == nil {
				continue
			}
			for x := range p.Expr.All() {
				if !yield(x) {
					return false
				}
			}
		}
	}
	for _, child := range n.Content {
		if !yieldPaths(child, yield) {
			return false
		}
	}
	return true
}

// IsSingle reports whether n consists of exactly one expression, in which case its value may have any type.
func IsSingle(n *yaml.Node) bool {
	text := parse.Target(n).Value
	if !strings.HasPrefix(text, "${") {
		return false
	}
	parts, _ := value.Parse(text)
	return len(parts) == 1 && parts[0].Expr != nil
}

// Count returns how many of the parts are expressions.
func Count(parts []value.Part) (n int) {
	for _, p := range parts {
		if p.Expr != nil {
			n++
		}
	}
	return n
}
