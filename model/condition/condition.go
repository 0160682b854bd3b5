// Package condition decides whether a resource is for this machine. It compiles the
// condition of when, in the language of github.com/expr-lang/expr, and evaluates it
// over variables, environment variables and facts of the host. It does no IO: the
// caller passes functions that return the values which a condition names.
//
// A condition is a pure function of those values. It has no clock, no definitions
// and no loops of its own, and package meter bounds its cost.
//
// A process keeps the trees and programs of its first conditions for all its loads. That is safe because a
// program follows from the text and the types of the values, which are its key, and holds no value of a load.
package condition

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/builtin"
	"github.com/expr-lang/expr/conf"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/meter"
	"github.com/settle-cm/settle/model/value"
)

// Condition is a compiled condition with the values that it uses.
type Condition struct {
	program *program
	checker *checker // has the values
}

// Uses returns the values that the condition uses, in the order of the text.
func (c *Condition) Uses() []Use { return c.checker.used }

// Warnings returns the places where the condition may not mean what its author intended.
func (c *Condition) Warnings() []Error { return c.checker.warnings }

// WithEach returns the condition for another item of for_each. Its key and value
// must have the Shape of those that the condition was compiled with.
func (c *Condition) WithEach(each map[string]any) *Condition {
	checker := *c.checker
	checker.names.Each = each
	return &Condition{c.program, &checker}
}

// Compile parses a condition and checks its names and types. The error is an *Error.
func Compile(text string, names Names) (*Condition, error) { return compile(text, names, false) }

// compile compiles a condition, or with forValue the code of an expression.
func compile(text string, names Names, forValue bool) (c *Condition, err error) {
	defer func() {
		if p := recover(); p != nil { // the library may panic on an odd text
			c, err = nil, &Error{Line: 1, Column: 1, Advice: model.Advice{Message: fmt.Sprintf("invalid condition: %v", p)}}
		}
	}()
	if problem := checkText(text); problem != nil {
		return nil, problem
	}
	key := sourceKey{text, forValue}
	text, calls := markJinjaCalls(text)
	var code *parsed
	src := names.Cache.find(key)
	isNew := src == nil
	if isNew {
		if code, err = parseOnce(key, text, names.Budget); err != nil {
			return nil, err
		}
		src = names.Cache.add(key, code)
	} else {
		code = src.parsed
		names.Budget.Spend(budget.Steps, stepsOfNode*src.nodes)
	}
	checker := newChecker(text, names)
	checker.forValue, checker.jinja = forValue, calls
	checker.visit(code.tree)
	if checker.err != nil {
		return nil, checker.err
	}
	var types string
	if src != nil {
		types = src.describe(checker)
		if known := src.programs[types]; known != nil {
			return &Condition{known, checker}, nil
		}
	}
	if !isNew { // each further program is charged as the first one was
		if err := meter.ChargeParsed(text, code.tree, names.Budget); err != nil {
			return nil, rewordError(text, err)
		}
	}
	compiled, err := compileOnce(checker, code)
	if err != nil {
		return nil, err
	}
	if src != nil {
		names.Cache.addProgram(src, types, compiled)
	}
	return &Condition{compiled, checker}, nil
}

// stepsOfNode is the cost of checking a node of a tree.
const stepsOfNode = 2

// listDisabled returns the functions of the library that code cannot call. The library only reads the result.
var listDisabled = sync.OnceValue(func() map[string]bool {
	disabled := map[string]bool{}
	for _, f := range builtin.Builtins {
		if f.Name == "join" || !slices.Contains(value.Functions, f.Name) { // we have our own join
			disabled[f.Name] = true
		}
	}
	return disabled
})

func disableBuiltins(c *conf.Config) { c.Disabled = listDisabled() }

// parse returns the tree of code, and the options that follow from the text alone. It spends the budget for compiling.
func parse(text string, forValue bool, b *budget.Budget) (*parsed, error) {
	tree, err := meter.Parse(text, &conf.Config{MaxNodes: conf.DefaultMaxNodes, Disabled: listDisabled()}, b)
	if err != nil {
		return nil, rewordError(text, err)
	}
	options := []expr.Option{disableBuiltins}
	if typed := new(typedWords); !forValue {
		if ast.Walk(&tree, typed); *typed {
			options = append(options, func(c *conf.Config) { expr.Patch(new(typedWords))(c) }) // a visit writes to it
		}
	}
	if forValue {
		options = append(options, findWrittenNils(tree, nilResults{}).options()...)
	}
	code := &parsed{tree: tree, options: slices.Clip(options)}
	ast.Walk(&tree, code)
	slices.Sort(code.keys)
	code.keys = slices.Compact(code.keys)
	return code, nil
}

// compileChecked checks the types in a condition whose names are known, and compiles it.
// The program may outlive the load, so it must not refer to the checker.
func compileChecked(checker *checker, options []expr.Option) (*program, error) {
	text := checker.text
	if checker.versions {
		options = append(options, versionOptions()...)
	}
	if checker.extra {
		options = append(options, functionOptions()...)
	}
	if checker.names.Files != nil {
		options = append(options, filesOption(checker.names.Files, checker.names.UnusedFallback))
	}
	if checker.joins {
		options = append(options, joinOption())
	}
	if checker.forValue && strings.Contains(text, "string") {
		options = append(options, stringOptions()...)
	}
	if checker.unset != nil {
		options = append(options, expr.Patch(checker.unset))
	}
	options = append(options, checker.facts.options(text)...)
	options = append(options, new(checker.deferred).options()...)
	options = append(options, checker.jinja.options()...)
	if hasWord(checker.listValues()) || checker.jinja.isUsed {
		options = append(options, wordOptions()...)
	} else if !checker.forValue {
		options = append(options, expr.AsBool())
	}
	options = append(options, expr.Env(checker.listTypes()))
	checked, err := expr.Compile(text, options...)
	if err != nil {
		wrong := rewordError(text, err)
		wrong.OfValues = true // of their types
		return nil, wrong
	}
	if n := findOrderedTexts(checked.Node()); n != nil {
		return nil, newOrderError(text, n.Location().From, n.Operator)
	}
	metered, err := meter.New(checked, nil, options...)
	if err != nil {
		return nil, rewordError(text, err)
	}
	return &program{idle: []*meter.Program{metered}, text: text, options: options}, nil
}

// Holds evaluates the condition. The error is an *Error, such as that of int() with
// a text that is not a number.
func (c *Condition) Holds() (bool, error) {
	result, wrong := c.run(c.Inputs())
	if wrong != nil {
		return false, wrong
	}
	holds, ok := asBool(result).(bool)
	if !ok {
		return false, rewordError(c.checker.text, fmt.Errorf("expected bool, but got %T", result))
	}
	return holds, nil
}
