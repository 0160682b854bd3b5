package condition

import (
	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"

	"github.com/settle-cm/settle/model/value"
)

// writtenNil is the function that stands for a nil that is written as the result. No name in an expression has a space.
const writtenNil = "written nil"

// findWrittenNils returns the places of the nils that can be the result of code: after ??, and in a
// branch of ?:. Every other nil in a result comes from a missing value.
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

// nilResults patches the nils at its places into value.Null.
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
