package meter

import (
	"errors"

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
	if !spendForText(code, b) {
		return nil, b.Err()
	}
	tree, err := parser.ParseWithConfig(code, config)
	if err != nil {
		return nil, err
	}
	err = spendForTree(code, tree.Node, b)
	if errors.Is(err, ErrTooLong) {
		return nil, err
	}
	return tree.Node, err
}

// ChargeParsed spends what Parse does, for code whose tree is at hand.
func ChargeParsed(code string, tree ast.Node, b *budget.Budget) error {
	if !spendForText(code, b) {
		return b.Err()
	}
	return spendForTree(code, tree, b)
}

func spendForText(code string, b *budget.Budget) bool {
	return b.Spend(budget.CodeBytes, baseBytes+budget.SizeOfPattern(code))
}

func spendForTree(code string, tree ast.Node, b *budget.Budget) error {
	nodes := countNodes(tree)
	if b.Spend(budget.CodeBytes, max(0, nodes-len(code)/2)) && nodes > maxNodes {
		return ErrTooLong
	}
	return b.Err()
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
