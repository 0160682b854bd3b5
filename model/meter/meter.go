// Package meter compiles and runs code in the language of github.com/expr-lang/expr
// within a budget. The library does not bound time, and has no budget that several evaluations
// share. So every operand passes through a function that counts the steps of its operation
// before the operation runs.
package meter

import (
	"errors"
	"math"
	"reflect"
	"slices"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/compiler"
	"github.com/expr-lang/expr/conf"
	"github.com/expr-lang/expr/parser"
	"github.com/expr-lang/expr/vm"

	"github.com/settle-cm/settle/model/budget"
)

// maxSteps bounds one evaluation, and so the memory that its values can have at once.
const maxSteps = 4_000_000

// mostSteps is maxSteps in a large budget.
const mostSteps = budget.LargeTimes * maxSteps

// ErrTooLong is the error of an evaluation with too many steps.
var ErrTooLong = errors.New("it would take too long")

// Program is compiled code. It is not safe for concurrent use.
type Program struct {
	code   *vm.Program
	budget *budget.Budget
	steps  int // of the present evaluation
	limit  int // for steps
}

// New returns a program that counts its steps, from one that expr.Compile has made with
// the same options. It changes the tree of that program. The library has checked the
// types by then, so its messages are about the code as it was written.
func New(checked *vm.Program, b *budget.Budget, options ...expr.Option) (p *Program, err error) {
	config := conf.CreateNew()
	for _, option := range options {
		option(config)
	}
	p = &Program{budget: b}
	tree := &parser.Tree{Node: checked.Node(), Source: checked.Source()}
	ast.Walk(&tree.Node, patcher{p, map[ast.Node]bool{}})
	p.countBody(&tree.Node)
	p.code, err = compiler.Compile(tree, config)
	return p, err
}

// Run evaluates the program. Its error is ErrTooLong, that of an exhausted budget, or one
// of the library.
func (p *Program) Run(env any) (any, error) { return p.RunWithin(p.budget, env) }

// RunWithin is Run with another budget than that of New.
func (p *Program) RunWithin(b *budget.Budget, env any) (any, error) {
	p.steps = 0
	p.limit = maxSteps
	if b != nil && b.Large {
		p.limit = mostSteps
	}
	machine := vm.VM{MemoryBudget: math.MaxInt32} // the steps bound the memory; the library's default is one megabyte
	result, err := machine.Run(p.code, env)
	switch {
	case !b.Spend(budget.Steps, min(p.steps, p.limit)):
		return nil, b.Err()
	case p.steps > p.limit:
		return nil, ErrTooLong
	}
	return result, err
}

// count replaces a node by a call that passes its value on, and counts steps for it.
func (p *Program) count(n *ast.Node, steps func(value any) int) {
	wrap(n, func(values ...any) any {
		if p.steps += steps(values[0]); p.steps > p.limit {
			panic(ErrTooLong) // the library turns it into an error, and has no other way to stop
		}
		return values[0]
	})
}

// wrap replaces a node by a call of a function with its value.
func wrap(n *ast.Node, pass func(values ...any) any) {
	callee := &ast.ConstantNode{Value: pass}
	callee.SetType(reflect.TypeOf(pass))
	call := &ast.CallNode{Callee: callee, Arguments: []ast.Node{*n}}
	call.SetNature(*(*n).Nature())
	ast.Patch(n, call)
}

// countBody counts a step for each node of the whole code or of a loop's body, and the
// size of its result.
func (p *Program) countBody(n *ast.Node) {
	nodes := countNodes(*n)
	p.count(n, func(value any) int { return nodes + Size(value) })
}

// countOperands counts the steps of an operation when its last operand is known. Code
// cannot call itself, so one list of values for each operation is enough.
func (p *Program) countOperands(operation string, operands ...*ast.Node) {
	values := make([]any, len(operands))
	for i, n := range operands {
		p.count(n, func(value any) int {
			if values[i] = value; i < len(values)-1 {
				return 0
			}
			if overflows(operation, values) {
				panic(ErrOverflow) // as in count
			}
			return estimateSteps(operation, values)
		})
	}
}

// patcher adds the counting to a tree.
type patcher struct {
	*Program
	seen map[ast.Node]bool // a node can have two parents
}

// Visit implements ast.Visitor.
func (p patcher) Visit(at *ast.Node) {
	if p.seen[*at] {
		return
	}
	p.seen[*at] = true
	switch n := (*at).(type) {
	case *ast.PredicateNode:
		p.countBody(&n.Node)
	case *ast.BuiltinNode:
		p.countOperands(n.Name, listOperands(n.Arguments)...)
		p.orderByKey(at, n)
		if n.Map != nil { // the optimizer joins map and filter, and ast.Walk leaves this part out
			ast.Walk(&n.Map, p)
			p.countBody(&n.Map)
		}
	case *ast.CallNode:
		switch callee := n.Callee.(type) {
		case *ast.ConstantNode: // made by wrap
		case *ast.IdentifierNode:
			p.countOperands(callee.Value, listOperands(n.Arguments)...)
		default:
			p.countOperands("", listOperands(n.Arguments)...)
		}
	case *ast.UnaryNode:
		if n.Operator == "-" {
			wrap(&n.Node, func(values ...any) any {
				if overflows(n.Operator, values) {
					panic(ErrOverflow) // as in count
				}
				return values[0]
			})
		}
	case *ast.MemberNode:
		if _, isName := n.Property.(*ast.StringNode); !isName {
			p.count(&n.Property, Size)
		}
	case *ast.BinaryNode:
		if pattern, ok := n.Right.(*ast.StringNode); ok && n.Operator == "matches" { // it is compiled once
			states := budget.CountStates(pattern.Value)
			p.count(&n.Left, func(text any) int { return estimateMatch(text, states) })
		} else if !slices.Contains([]string{"&&", "and", "||", "or", "??"}, n.Operator) { // they do not read their operands
			p.countOperands(n.Operator, &n.Left, &n.Right)
		}
	}
}

// listOperands returns the arguments of a function before the body of a loop.
func listOperands(arguments []ast.Node) (operands []*ast.Node) {
	for i, n := range arguments {
		if _, isBody := n.(*ast.PredicateNode); isBody {
			break
		}
		operands = append(operands, &arguments[i])
	}
	return operands
}
