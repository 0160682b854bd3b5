package condition

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/expr-lang/expr/file"
	"github.com/expr-lang/expr/types"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// Names are the names that a condition can use: var.NAME, env.NAME, host.NAME, and
// each.key and each.value within for_each. The functions are called only for the
// names that the condition uses. Values are strings, bools, ints, float64s, []any
// and map[string]any.
type Names struct {
	Budget *budget.Budget // for compiling and evaluating; may be nil
	Cache  *Cache         // may be nil

	Vars  []string                        // all declared variables
	Facts []string                        // all known facts
	Var   func(name string) (any, *Error) // the place in the error is ignored
	IsVar func(name string) bool          // reports whether Vars has a name; nil to search Vars
	Host  func(name string) (any, *Error)
	Env   func(name string) (text string, isSet bool)
	NoEnv func(name string) (any, *Error) // replaces Env when the environment is not known, and returns the error; may be nil
	// Inventory returns a map with the part of the inventory that a path may lead to. A computed step is "". It may be nil.
	Inventory func(path []string) (any, *model.Advice)
	// CheckFact returns the mistake in naming a fact under inventory.hosts, or nil. Without it such a path goes to Inventory.
	CheckFact func(name string) *model.Advice
	// Output returns the value of output.TYPE.NAME.OUTPUT. It may be nil.
	Output func(typ, name, output string) (any, *Error)
	// Files returns the files that a pattern matches, or a mistake. Without it the code cannot call files. Cache has to be nil with it.
	Files func(pattern string, mayBeEmpty bool) ([]string, *model.Advice)
	// CheckJinja returns the mistake in calling jinja.NAME, or nil. Without it the code cannot make such a call.
	CheckJinja func(name string) *model.Advice

	Each map[string]any // key and value of an item; nil without for_each
	Self map[string]any // name and type of the resource; nil where code cannot use them
}

// Use is a value that a condition uses.
type Use struct {
	Name  string // var.NAME, env.NAME or host.NAME, with the keys behind it
	Value any
}

// Error is a mistake in a condition with its place in the text.
type Error struct {
	Line, Column int // from 1, in characters
	model.Advice
	Next    *Error // the next mistake; nil for the last one
	NoValue bool   // the name is known and has no value: a mistake only where it is evaluated without ??

	OfValues bool // the code may be right for other values
}

// Error returns the place, the message and the suggestion as one line.
func (e *Error) Error() string {
	return fmt.Sprintf("%d:%d: %s", e.Line, e.Column, e.Advice)
}

// maxText limits the length of a condition in bytes: nested brackets cost stack.
const maxText = 4096

// typeOf returns the type of a value. The type of a list is that of all its items.
// Values of one Shape have one type.
func typeOf(of any) types.Type {
	switch v := of.(type) {
	case map[string]any:
		m := types.Map{types.Extra: types.Any} // the checker deals with missing keys
		for key, item := range v {
			m[key] = typeOf(item)
		}
		return m
	case []any:
		if sharedShape(v) == "" {
			return types.Array(types.Any)
		}
		return types.Array(typeOf(v[0]))
	case nil, value.Word, value.Spelled:
		return types.Any
	}
	return types.TypeOf(of)
}

// Shape describes the type of a value as text. A compiled condition can be used for
// every value of the same Shape.
func Shape(of any) string {
	switch v := of.(type) {
	case map[string]any:
		var b strings.Builder
		for _, key := range slices.Sorted(maps.Keys(v)) {
			fmt.Fprintf(&b, "%q:%s,", key, Shape(v[key]))
		}
		return "{" + b.String() + "}"
	case []any:
		if hasWord(v) { // also among items of other shapes: the code is patched for it
			return "[" + sharedShape(v) + " word]"
		}
		return "[" + sharedShape(v) + "]"
	}
	return fmt.Sprintf("%T", of)
}

// sharedShape returns the shape of all items of a list, "" when they differ.
func sharedShape(list []any) string {
	shape := ""
	for i, item := range list {
		switch s := Shape(item); {
		case i == 0:
			shape = s
		case s != shape:
			return ""
		}
	}
	return shape
}

// placeOf returns the line and column, from 1, of the character with this index.
func placeOf(text string, at int) (line, column int) {
	line, column = 1, 1
	for n, r := range []rune(text) {
		if n == at {
			break
		}
		column++
		if r == '\n' {
			line, column = line+1, 1
		}
	}
	return line, column
}

// locateError returns the place and the message of an error of the library.
func locateError(text string, err error) (line, column int, message string) {
	var found *file.Error
	if !errors.As(err, &found) {
		return 1, 1, err.Error()
	}
	line, column = placeOf(text, found.From)
	return line, column, found.Message
}
