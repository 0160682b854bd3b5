package condition

import (
	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"

	"github.com/settle-cm/settle/model/value"
)

// writtenNil is the internal function that replaces an explicit nil result. The space keeps the name from colliding with
// user identifiers.
const writtenNil = "written nil"

// findWrittenNils returns the offsets of the nil literals that can be the expression's result: after ??, or in a branch of
// ?:. Any other nil result comes from a missing value.
func findWrittenNils(n ast.Node, found nilResults) nilResults {
	switch n := n.(type) {
	case *ast.NilNode:
		found[n.Location().From] = true
	case *ast.ConditionalNode:
		findWrittenNils(n.Exp1, found)
		findWrittenNils(n.Exp2, found)
	case *ast.BinaryNode:
		if n.Operator == "??" {
			findWrittenNils(n.Right, found)
		}
	}
	return found
}

// nilResults is a set of offsets of nil literals, which Visit replaces with value.Null.
type nilResults map[int]bool

// Visit implements ast.Visitor.
func (places nilResults) Visit(at *ast.Node) {
	if n, ok := (*at).(*ast.NilNode); ok && places[n.Location().From] {
		ast.Patch(at, newCall(writtenNil))
	}
}

func (places nilResults) options() []expr.Option {
	if len(places) == 0 {
		return nil
	}
	return []expr.Option{expr.Patch(places), expr.Function(writtenNil, func(...any) (any, error) { return value.Null{}, nil })}
}
