package main

import (
	"go/ast"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The compiler keeps a text out of a mode.Mode. This test does the same for the mode of a report, which is a text.
// The fleet has a mode of its own, in its configuration.
func TestNoModeIsALiteral(t *testing.T) {
	literals := []string{`"plan"`, `"apply"`, `"validate"`, `"undo"`}
	namesMode := regexp.MustCompile(`\b[mM]ode$`)
	for _, dir := range []string{"cmd/internal", "cmd/settle", "model"} {
		walkCode(t, filepath.Join(top, dir), func(name string, file *ast.File) {
			ast.Inspect(file, func(n ast.Node) bool {
				operands := listOperands(n)
				isLiteral := func(text string) bool { return slices.Contains(literals, text) }
				if slices.ContainsFunc(operands, isLiteral) && slices.ContainsFunc(operands, namesMode.MatchString) {
					t.Errorf("%s has a literal mode among %s: use package mode", name, strings.Join(operands, ", "))
				}
				return true
			})
		})
	}
}

// listOperands returns the source of the expressions that a node compares, or assigns to each other.
func listOperands(n ast.Node) (operands []string) {
	var all []ast.Expr
	switch n := n.(type) {
	case *ast.BinaryExpr:
		all = []ast.Expr{n.X, n.Y}
	case *ast.KeyValueExpr:
		all = []ast.Expr{n.Key, n.Value}
	case *ast.AssignStmt:
		all = slices.Concat(n.Lhs, n.Rhs)
	case *ast.SwitchStmt:
		if n.Tag != nil {
			all = append(all, n.Tag)
		}
		for _, clause := range n.Body.List {
			all = append(all, clause.(*ast.CaseClause).List...)
		}
	}
	for _, e := range all {
		operands = append(operands, types.ExprString(e))
	}
	return operands
}
