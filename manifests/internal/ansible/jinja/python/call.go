package python

import (
	"slices"
	"strings"
)

// Args are the arguments of a call.
type Args struct {
	List  []Value
	Named Dict
	Rules *Rules // the calling template's Ansible version; may be nil
}

// Method is a method, filter or test. self is its receiver or input.
type Method func(self Value, a Args) Value

// Params are a call's arguments in parameter order. Omitted arguments are nil.
type Params []Value

// Bind assigns the arguments to the parameters with these names.
func (a Args) Bind(names ...string) Params {
	if len(a.List) > len(names) {
		panic(Errorf("want at most %d arguments, got %d", len(names), len(a.List)))
	}
	p := make(Params, len(names))
	copy(p, a.List)
	for i, key := range a.Named.Keys {
		at := slices.Index(names, String(key))
		switch {
		case at < 0 && len(names) > 0:
			panic(Errorf("the argument %q is not supported", key).Suggest("use " + strings.Join(names, ", ")))
		case at < 0:
			panic(Errorf("the argument %q is not supported", key))
		case p[at] != nil:
			panic(Errorf("the argument %q is given twice", key))
		}
		p[at] = a.Named.Values[i]
	}
	return p
}

// Define returns a Method that binds its arguments to the space-separated names in params, and calls do.
func Define(params string, do func(self Value, p Params) Value) Method {
	names := strings.Fields(params)
	return func(self Value, a Args) Value { return do(self, a.Bind(names...)) }
}

// At returns argument i, and panics if it was omitted.
func (p Params) At(i int) Value {
	if p[i] == nil {
		panic(Errorf("argument %d is missing", i+1))
	}
	return p[i]
}

// Has reports whether an argument is given and not null.
func (p Params) Has(i int) bool { return p[i] != nil && !Is[None](p[i]) }

// Or returns argument i, or fallback if it was omitted.
func (p Params) Or(i int, fallback Value) Value {
	if p[i] == nil {
		return fallback
	}
	return p[i]
}

// Str returns string argument i, or fallback if it was omitted.
func (p Params) Str(i int, fallback string) string { return String(p.Or(i, Str(fallback))) }

// Int returns integer argument i, or fallback if it was omitted.
func (p Params) Int(i, fallback int) int { return Integer(p.Or(i, Int(fallback))) }

// Bool reports whether argument i is present and truthy.
func (p Params) Bool(i int) bool { return p[i] != nil && Truth(p[i]) }

// Call calls a function.
func Call(f Value, a Args) Value {
	switch f := f.(type) {
	case *Func:
		return f.Call(a)
	case *Object:
		if f.Call != nil {
			return f.Call(a)
		}
	}
	panic(Want("a function", f))
}

// Update sets keys of a map as dict() and update() do: from a map or a list of pairs,
// and from named arguments.
func Update(d *Dict, a Args) *Dict {
	if from := (Args{List: a.List}).Bind("map")[0]; from != nil {
		pairs := Items(from)
		if other, ok := from.(*Dict); ok {
			pairs = other.Pairs()
		}
		for _, pair := range pairs {
			both := Unpack(pair, 2)
			d.Set(both[0], both[1])
		}
	}
	for i, key := range a.Named.Keys {
		d.Set(key, a.Named.Values[i])
	}
	return d
}

// Unpack returns the items of v, and panics unless there are exactly n.
func Unpack(v Value, n int) []Value {
	items := Items(v)
	if len(items) != n {
		panic(Errorf("want %d values to unpack, got %s of length %d", n, v.Describe(), len(items)))
	}
	return items
}
