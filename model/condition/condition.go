// Package condition decides whether a resource is for this machine. It compiles the
// condition of when, in the language of github.com/expr-lang/expr, and evaluates it
// over variables, environment variables and facts of the host. It does no IO: the
// caller passes functions that return the values which a condition names.
//
// A condition is a pure function of those values. It has no clock, no definitions
// and no loops of its own, and package meter bounds its cost.
package condition

import (
	"fmt"
	"strings"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/conf"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/meter"
	"github.com/settle-cm/settle/model/value"
)

// Condition is a compiled condition with the values that it uses.
type Condition struct {
	program *meter.Program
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
	var tree ast.Node
	var options []expr.Option
	key := sourceKey{text, forValue}
	text, calls := markJinjaCalls(text)
	src := names.Cache.find(key)
	if src == nil {
		if tree, options, err = parse(text, forValue, names.Budget); err != nil {
			return nil, err
		}
		src = names.Cache.add(key, tree)
	} else {
		tree = src.tree
		names.Budget.Spend(budget.Steps, stepsOfNode*src.nodes)
	}
	checker := newChecker(text, names)
	checker.forValue, checker.jinja = forValue, calls
	checker.visit(tree)
	if checker.err != nil {
		return nil, checker.err
	}
	if src == nil {
		return compileChecked(checker, options)
	}
	types := src.describe(checker)
	if program := src.programs[types]; program != nil {
		return &Condition{program, checker}, nil
	}
	if options == nil { // each further program is charged as the first one was
		if _, options, err = parse(text, forValue, names.Budget); err != nil {
			return nil, err
		}
	}
	c, err = compileChecked(checker, options)
	if err == nil {
		names.Cache.addProgram(src, types, c.program)
	}
	return c, err
}

// stepsOfNode is the cost of checking a node of a tree.
const stepsOfNode = 2

// parse returns the tree of code, and the options that follow from the text alone. It spends the budget for compiling.
func parse(text string, forValue bool, b *budget.Budget) (ast.Node, []expr.Option, error) {
	options := []expr.Option{expr.DisableAllBuiltins()}
	for _, name := range value.Functions {
		if name != "join" { // we have our own
			options = append(options, expr.EnableBuiltin(name))
		}
	}
	config := conf.CreateNew()
	for _, option := range options {
		option(config)
	}
	for name := range config.Disabled {
		delete(config.Builtins, name)
	}
	tree, err := meter.Parse(text, config, b)
	if err != nil {
		return nil, nil, rewordError(text, err)
	}
	if typed := new(typedWords); !forValue {
		if ast.Walk(&tree, typed); *typed {
			options = append(options, expr.Patch(typed))
		}
	}
	if forValue {
		options = append(options, findWrittenNils(tree, nilResults{}).options()...)
	}
	return tree, options, nil
}

// compileChecked checks the types in a condition whose names are known, and compiles it.
func compileChecked(checker *checker, options []expr.Option) (*Condition, error) {
	text := checker.text
	if checker.versions {
		options = append(options, versionOptions()...)
	}
	if checker.later {
		options = append(options, functionOptions()...)
	}
	if checker.names.Files != nil {
		options = append(options, filesOption(checker.names.Files))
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
	options = append(options, checker.deferred.options()...)
	options = append(options, checker.jinja.options()...)
	if hasWord(checker.listValues()) || checker.jinja.isUsed {
		options = append(options, wordOptions()...)
	} else if !checker.forValue {
		options = append(options, expr.AsBool())
	}
	options = append(options, expr.Env(checker.listTypes()))
	program, err := expr.Compile(text, options...)
	if err != nil {
		wrong := rewordError(text, err)
		wrong.OfValues = true // of their types
		return nil, wrong
	}
	if n := findOrderedTexts(program.Node()); n != nil {
		return nil, newOrderError(text, n.Location().From, n.Operator)
	}
	metered, err := meter.New(program, checker.names.Budget, options...)
	if err != nil {
		return nil, rewordError(text, err)
	}
	return &Condition{metered, checker}, nil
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
