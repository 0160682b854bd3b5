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
// each.key, each.value and each.stem within for_each. The functions are called only for the
// names that the condition uses. Values are strings, bools, ints, float64s, []any
// and map[string]any.
type Names struct {
	Budget *budget.Budget // limits the cost of compiling and evaluating; may be nil
	Cache  *Cache         // may be nil

	Vars  []string                        // all declared variables
	Facts []string                        // all known facts
	Var   func(name string) (any, *Error) // the error's line and column are ignored
	IsVar func(name string) bool          // reports whether name is in Vars; if nil, Vars is searched
	Host  func(name string) (any, *Error)
	Env   func(name string) (text string, isSet bool)
	NoEnv func(name string) (any, *Error) // replaces Env if the environment is unknown, and returns an error; may be nil
	// IsDeclaredFact reports whether the manifest declares a fact, which may replace a built-in fact. It may be nil.
	IsDeclaredFact func(name string) bool
	// Inventory returns a map with the part of the inventory that path can reach. Computed path elements are "". It may be
	// nil.
	Inventory func(path []string) (any, *model.Advice)
	// CheckFact validates the name of a fact under inventory.hosts. If CheckFact is nil, such paths are passed to
	// Inventory.
	CheckFact func(name string) *model.Advice
	// Output returns the value of output.TYPE.NAME.OUTPUT. It may be nil.
	Output func(typ, name, output string) (any, *Error)
	// Files returns the files that match a pattern. If Files is nil, expressions cannot call files(). If it is set, Cache
	// must be nil.
	Files func(pattern string, mayBeEmpty bool) ([]string, *model.Advice)
	// UnusedFallback receives the matches and the second argument of a call of files() that has both. It may be nil.
	UnusedFallback func(paths []string, fallback []any)
	// CheckJinja validates the NAME in a jinja.NAME call. If CheckJinja is nil, such calls are rejected.
	CheckJinja func(name string) *model.Advice

	Each map[string]any // key and value of the current `for_each` item; nil outside a loop
	Self map[string]any // name and type of the resource; nil if self is unavailable
}

// Use is a value that a condition uses.
type Use struct {
	Name  string // var.NAME, env.NAME or host.NAME, followed by any map keys
	Value any
}

// Error is an error in a condition, with its position in the source text.
type Error struct {
	Line, Column int // 1-based, counted in characters
	model.Advice
	Next    *Error // the next error, or nil
	NoValue bool   // the name exists but has no value; an error only if evaluated without ??

	OfValues bool // the error depends on the input values, not only on the expression
}

// Error returns the place, the message and the suggestion as one line.
func (e *Error) Error() string {
	return fmt.Sprintf("%d:%d: %s", e.Line, e.Column, e.Advice)
}

// maxText limits the length of a condition in bytes, because nested brackets consume stack.
const maxText = 4096

// typeOf returns the expr type of a value. A list has a specific element type only if all its items have the same Shape.
// Values with equal Shapes have the same type.
func typeOf(of any) types.Type {
	switch v := of.(type) {
	case map[string]any:
		m := types.Map{types.Extra: types.Any} // the checker handles missing keys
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

// Shape returns a string that describes the type of a value. A compiled condition can be reused for any value with the same
// Shape.
func Shape(of any) string {
	switch v := of.(type) {
	case map[string]any:
		var b strings.Builder
		for _, key := range slices.Sorted(maps.Keys(v)) {
			fmt.Fprintf(&b, "%q:%s,", key, Shape(v[key]))
		}
		return "{" + b.String() + "}"
	case []any:
		if hasWord(v) { // even in a mixed list, a value.Word requires a patched program
			return "[" + sharedShape(v) + " word]"
		}
		return "[" + sharedShape(v) + "]"
	}
	return fmt.Sprintf("%T", of)
}

// sharedShape returns the Shape common to all items of a list, or "" if they differ.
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

// placeOf converts a character offset to a 1-based line and column.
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

// locateError returns the position and message of an error from the expr library.
func locateError(text string, err error) (line, column int, message string) {
	var found *file.Error
	if !errors.As(err, &found) {
		return 1, 1, err.Error()
	}
	line, column = placeOf(text, found.From)
	return line, column, found.Message
}
