package condition

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"

	"github.com/settle-cm/settle/model"
)

// The functions that deferred adds. No name in a condition has a space.
const (
	refuseMissing = "refuse missing"
	refuseText    = "refuse text"
)

// deferred holds the mistakes that count only when the evaluation reaches them. In
// `host.family == "rhel" && var.selinux.mode == "on"` the key may be missing on Debian.
type deferred struct {
	text    string
	missing map[int]*Error // steps of paths that lead to nothing, by their place in the text
	orders  bool           // the condition has <, <=, > or >=
}

// options returns the options that put the checks into a program.
func (d *deferred) options() []expr.Option {
	if d.missing == nil && !d.orders {
		return nil
	}
	return []expr.Option{
		expr.Patch(d),
		expr.Function(refuseMissing, func(params ...any) (any, error) { return nil, new(*d.missing[params[0].(int)]) }),
		expr.Function(refuseText, func(params ...any) (any, error) {
			if _, isText := params[0].(string); isText {
				return nil, newOrderError(d.text, params[1].(int), params[2].(string))
			}
			return params[0], nil
		}),
	}
}

// Visit replaces a step that leads to nothing by its error, and checks the left operand of an
// ordering that may turn out to compare two texts.
func (d *deferred) Visit(at *ast.Node) {
	place := &ast.IntegerNode{Value: (*at).Location().From}
	switch n := (*at).(type) {
	case *ast.MemberNode:
		if d.missing[place.Value] != nil {
			ast.Patch(at, newCall(refuseMissing, place))
		}
	case *ast.BinaryNode:
		if isOrdering(n) && mayBeText(n.Left) && mayBeText(n.Right) && !(isText(n.Left) && isText(n.Right)) {
			ast.Patch(&n.Left, newCall(refuseText, n.Left, place, &ast.StringNode{Value: n.Operator}))
		}
	}
}

func newCall(name string, arguments ...ast.Node) ast.Node {
	return &ast.CallNode{Callee: &ast.IdentifierNode{Value: name}, Arguments: arguments}
}

func isOrdering(n *ast.BinaryNode) bool {
	return slices.Contains([]string{"<", "<=", ">", ">="}, n.Operator)
}

func isText(n ast.Node) bool { return n.Type().Kind() == reflect.String }

func mayBeText(n ast.Node) bool { return isText(n) || n.Type().Kind() == reflect.Interface }

// newOrderError refuses to order texts: "10" would come before "9".
func newOrderError(text string, at int, operator string) *Error {
	line, column := placeOf(text, at)
	return &Error{Line: line, Column: column, Advice: model.Advice{
		Message:    fmt.Sprintf("%q compares two texts letter by letter", operator),
		Suggestion: "write version(…) for versions, or int(…) for numbers, around both",
	}}
}

// findOrderedTexts returns the first ordering of two values that are known to be texts, nil for none.
func findOrderedTexts(root ast.Node) *ast.BinaryNode {
	found, _ := ast.Find(root, func(n ast.Node) bool {
		b, ok := n.(*ast.BinaryNode)
		return ok && isOrdering(b) && isText(b.Left) && isText(b.Right)
	}).(*ast.BinaryNode)
	return found
}
