// Package python implements the values of Jinja templates with Python's semantics: formatting, comparison, arithmetic and
// methods. The other Jinja packages, templates and inventory import it as py. An operation either gives Python's result or
// panics with an *Error, which the interpreter recovers. Start at Value. "Native" refers to ansible-core 2.19 and later;
// see Rules.
package python

import (
	"fmt"
	"math"
)

// Value is a value in a Jinja template.
type Value interface {
	// Describe returns the type's name for error messages, such as "a string".
	Describe() string
}

// The scalar values.
type (
	// Str is a string.
	Str string
	// Markup is an HTML-escaped string. Operators on it are unsupported, because Jinja would escape the other operand.
	Markup string
	// Int is an integer. A result that needs more than 64 bits is an error.
	Int int64
	// Float is a floating-point number.
	Float float64
	// Bool is true or false.
	Bool bool
	// None is null.
	None struct{}
)

// Kind distinguishes the sequences of Python.
type Kind uint8

// The kinds of sequences.
const (
	Plain Kind = iota // a list
	Tuple
	View  // the keys, values or items of a map
	Range // the result of range()
	Group // a tuple from groupby, with the attributes grouper and list
)

// List is a sequence of values.
type List struct {
	Items []Value
	Kind  Kind

	isAdopted bool // see Adopt
}

// Undefined represents a variable, key or item that does not exist. Only tests and a few filters accept it.
type Undefined struct {
	Name    Value
	Of      Value  // the value that lacks Name; nil for a variable
	Hint    string // custom error message, as from undef()
	Lenient bool   // result of an if without else: falsy, and prints as nothing
	Lacking bool   // Ansible has this value but settle does not; even tests and filters fail
}

// Func is a function, a method or a macro.
type Func struct {
	Name string
	Self Value // the receiver, for a method
	Call func(Args) Value

	IsMacro bool
}

// Object is a value with attributes: a namespace, a loop, an imported template or a fact.
type Object struct {
	What string                  // name in error messages
	Get  func(name string) Value // returns nil for an unknown name
	Set  func(name string, v Value)
	Call func(Args) Value

	IsMap bool // represents an Ansible map of which settle has only some keys
}

// Describe implements Value.
func (Str) Describe() string { return "a string" }

// Describe implements Value.
func (Markup) Describe() string { return "an escaped string" }

// Describe implements Value.
func (Int) Describe() string { return "an integer" }

// Describe implements Value.
func (Float) Describe() string { return "a decimal number" }

// Describe implements Value.
func (Bool) Describe() string { return "a boolean" }

// Describe implements Value.
func (None) Describe() string { return "null" }

// Describe implements Value.
func (l *List) Describe() string {
	return [...]string{Plain: "a list", Tuple: "a tuple", View: "a view of a map", Range: "a range", Group: "a tuple"}[l.Kind]
}

// Describe implements Value.
func (*Dict) Describe() string { return "a map" }

// Describe implements Value.
func (*Undefined) Describe() string { return "an undefined value" }

// Describe implements Value.
func (f *Func) Describe() string { return "the function " + f.Name }

// Describe implements Value.
func (o *Object) Describe() string { return o.What }

// NewList returns a list of the items.
func NewList(items ...Value) *List { return &List{Items: items} }

// NewTuple returns a tuple of the items.
func NewTuple(items ...Value) *List { return &List{Items: items, Kind: Tuple} }

// Strings returns a list of strings.
func Strings(texts []string) *List {
	items := make([]Value, len(texts))
	for i, text := range texts {
		items[i] = Str(text)
	}
	return NewList(items...)
}

// IsLazy reports whether Python computes the items on demand. Ansible turns such a
// sequence into a list when it is printed or returned by a filter.
func (l *List) IsLazy() bool { return l.Kind == View || l.Kind == Range }

// Error describes a failed operation.
type Error struct {
	Message, Suggestion string
	Undefined           *Undefined // the undefined value that was used; package jinja formats the message
}

// Errorf returns an error to panic with.
func Errorf(format string, args ...any) *Error { return &Error{Message: fmt.Sprintf(format, args...)} }

// Suggest sets the suggested fix and returns e.
func (e *Error) Suggest(suggestion string) *Error {
	e.Suggestion = suggestion
	return e
}

// Try calls operations and returns the *Error that it panics with, or nil.
func Try(operations func()) (failure *Error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *Error:
			failure = p
		default:
			panic(p)
		}
	}()
	operations()
	return nil
}

// Want returns the error for a value of the wrong type.
func Want(what string, got Value) *Error {
	if u, ok := got.(*Undefined); ok {
		return &Error{Undefined: u}
	}
	return Errorf("want %s, got %s", what, got.Describe())
}

// Defined returns v, and panics if v is undefined and not Lenient.
func Defined(v Value) Value {
	if u, ok := v.(*Undefined); ok && !u.Lenient {
		panic(&Error{Undefined: u})
	}
	return v
}

// Known returns v, and panics if v is a placeholder for a value that only Ansible has.
func Known(v Value) Value {
	if u, ok := v.(*Undefined); ok && u.Lacking {
		panic(&Error{Undefined: u})
	}
	return v
}

// IsMap reports whether a value is a map.
func IsMap(v Value) bool {
	o, ok := v.(*Object)
	return Is[*Dict](v) || ok && o.IsMap
}

// Is reports whether a value has the type T.
func Is[T Value](v Value) bool {
	_, ok := v.(T)
	return ok
}

// As returns v as a T, and panics for any other type.
func As[T Value](v Value) T {
	t, ok := Untag(v).(T)
	if !ok {
		if Is[*List](t) {
			panic(Want("a list", v))
		}
		panic(Want(t.Describe(), v))
	}
	return t
}

// Unmark converts a Markup or Tagged to a Str, and returns other values unchanged.
func Unmark(v Value) Value {
	if m, ok := v.(Markup); ok {
		return Str(m)
	}
	return Untag(v)
}

// String returns v as a Go string, and panics if v is not a string.
func String(v Value) string { return string(As[Str](Unmark(v))) }

// Integer converts an Int or Bool to an int, and panics for other types.
func Integer(v Value) int { return int(As[Int](Numeric(v))) }

// Numeric converts a Bool to 0 or 1, and returns other values unchanged.
func Numeric(v Value) Value {
	switch v {
	case Bool(true):
		return Int(1)
	case Bool(false):
		return Int(0)
	}
	return v
}

// Number converts an Int, Float or Bool to a float64. It reports false for other types.
func Number(v Value) (float64, bool) {
	switch v := Numeric(v).(type) {
	case Int:
		return float64(v), true
	case Float:
		return float64(v), true
	}
	return 0, false
}

// Truncate returns a number without its fraction.
func Truncate(f float64) Int {
	if !(math.Abs(f) < 1<<63) {
		panic(tooLarge())
	}
	return Int(f)
}

func tooLarge() *Error { return Errorf("the number does not fit into 64 bits") }

// Size returns count, or 0 if count is negative. It panics if count*each bytes is so large that one allocation could
// exhaust memory before the memory watchdog reacts.
func Size(count, each int) int {
	const most = 256 << 20
	if count > 0 && each > most/count {
		panic(Errorf("the result is larger than %d MB", most>>20))
	}
	return max(count, 0)
}

// Truth reports whether a value counts as true.
func Truth(v Value) bool {
	switch v := Unmark(Defined(v)).(type) {
	case Bool:
		return bool(v)
	case Str:
		return v != ""
	case Int:
		return v != 0
	case Float:
		return v != 0
	case *List:
		return len(v.Items) > 0
	case *Dict:
		return len(v.Keys) > 0
	case None, *Undefined:
		return false
	}
	return true
}

// Items returns the items that a loop over v yields. The caller must not modify the slice.
func Items(v Value) []Value {
	switch v := Unmark(Defined(v)).(type) {
	case *List:
		return v.Items
	case *Dict:
		return v.Keys
	case *Undefined:
		return nil
	case Str:
		items := make([]Value, 0, len(v))
		for _, r := range v {
			items = append(items, Str(r))
		}
		return items
	}
	panic(Want("a list, a map or a string", v))
}
