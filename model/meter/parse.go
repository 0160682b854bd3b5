package meter

import (
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/conf"
	"github.com/expr-lang/expr/parser"

	"github.com/settle-cm/settle/model/budget"
)

const (
	// baseBytes is the cost of compiling the shortest code, in bytes of code.
	baseBytes = 60
	// maxNodes bounds a tree. The library copies b in a < b < c, and x in x in 1..5, so nested
	// comparisons double the tree at each level.
	maxNodes = 10_000
)

// Parse parses code, and spends the budget for compiling it. config may be nil. Its errors
// are those of Run.
func Parse(code string, config *conf.Config, b *budget.Budget) (ast.Node, error) {
	if !b.Spend(budget.CodeBytes, baseBytes+budget.SizeOfPattern(code)) {
		return nil, b.Err()
	}
	tree, err := parser.ParseWithConfig(code, config)
	if err != nil {
		return nil, err
	}
	nodes := countNodes(tree.Node)
	if b.Spend(budget.CodeBytes, max(0, nodes-len(code)/2)) && nodes > maxNodes {
		return nil, ErrTooLong
	}
	return tree.Node, b.Err()
}

// countNodes returns the number of nodes in a tree with all copies, at most maxNodes+1.
func countNodes(root ast.Node) (nodes int) {
	defer func() {
		if nodes > maxNodes {
			_ = recover() // ast.Find has no other way to stop
		}
	}()
	var count func(ast.Node) bool
	count = func(n ast.Node) bool {
		if nodes++; nodes > maxNodes {
			panic(ErrTooLong)
		}
		if b, ok := n.(*ast.BinaryNode); ok && b.Operator == "in" {
			ast.Find(b.Left, count)
		}
		return false
	}
	ast.Find(root, count)
	return nodes
}
