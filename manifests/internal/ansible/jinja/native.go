package jinja

import (
	"slices"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

// adopt copies a list or map as ansible-core 2.19 does at a call (see py.Adopt). The copy is skipped unless the template
// may mutate values.
func (r *run) adopt(v py.Value) py.Value {
	if !r.copies || !r.Rules.ChooseNative() {
		return v
	}
	return py.Adopt(v)
}

func (r *run) adoptArgs(a py.Args) py.Args {
	if !r.copies {
		return a
	}
	for _, values := range [][]py.Value{a.List, a.Named.Values} {
		for i, v := range values {
			values[i] = r.adopt(v)
		}
	}
	return a
}

// adoptLike applies py.Adopt to an operator's result if an operand came from py.Adopt.
func adoptLike(v py.Value, operands ...py.Value) py.Value {
	if slices.ContainsFunc(operands, py.IsAdopted) {
		return py.Adopt(v)
	}
	return v
}

// enclose marks the lists and maps nested at least depth levels inside a printed or stored value, so that mutating them
// later is an error. ansible-core 2.19 copies them lazily, which makes the result unpredictable.
func (r *run) enclose(v py.Value, depth int) {
	if !r.copies || !r.Rules.IsNative || py.IsAdopted(v) {
		return
	}
	if r.enclosed == nil {
		r.enclosed = map[py.Value]bool{}
	}
	if depth <= 0 && (py.Is[*py.List](v) || py.Is[*py.Dict](v)) {
		r.enclosed[v] = true
	}
	for _, part := range py.Parts(v) {
		r.enclose(part, depth-1)
	}
}

// checkChange rejects a mutating method call on a value marked by enclose, and marks the call's arguments.
func (r *run) checkChange(method *py.Func, a py.Args) {
	if r.enclosed[method.Self] {
		panic(py.Errorf("%s changes after it has become a part of another value, which ansible-core 2.19 may have copied", method.Self.Describe()).
			Suggest("complete it first"))
	}
	depth := 1
	if method.Name == "update" || method.Name == "extend" { // these read their argument's items immediately
		depth = 2
	}
	for _, v := range a.List {
		r.enclose(v, depth)
	}
	for _, v := range a.Named.Values {
		r.enclose(v, 1)
	}
}

// adoptAll returns the scope for an included or imported template. Under ansible-core 2.19, its lists and maps are copies.
func (s *scope) adoptAll() *scope {
	if !s.copies || !s.Rules.ChooseNative() {
		return s
	}
	seen := s.inner()
	for in := s; in != nil; in = in.outer {
		for _, v := range in.vars {
			if seen.own(v.name) == nil {
				seen.set(v.name, py.Adopt(v.value))
			}
		}
	}
	return seen
}

// callFunction calls a function, method or macro. In ansible-core 2.19, an undefined argument makes the result undefined,
// except for macros and lookups.
func (r *run) callFunction(f py.Value, a py.Args) py.Value {
	if u := a.FindUndefined(f); u != nil && !takesUndefined(f) && r.Rules.ChooseNative() {
		return u
	}
	if method, ok := f.(*py.Func); ok && py.Changes(py.Str(method.Name)) {
		r.Rules.Mutations++
		if r.copies {
			r.checkChange(method, a)
		}
	}
	return r.adopt(py.Call(f, r.adoptArgs(a)))
}

func takesUndefined(v py.Value) bool {
	f, ok := v.(*py.Func)
	return ok && (f.IsMacro || IsLookup(f.Name))
}

// listView converts the result of keys(), values() or items() to a list, as ansible-core 2.19 does. If the result is only
// looped over, the versions do not differ.
func listView(call expression, isLooped bool) expression {
	return func(s *scope) py.Value {
		v := call(s)
		l, ok := v.(*py.List)
		if !ok || l.Kind != py.View {
			return v
		}
		if s.Rules.IsNative || !isLooped && s.Rules.ChooseNative() {
			return s.adopt(py.NewList(slices.Clone(l.Items)...))
		}
		return v
	}
}

// store returns v as a variable's value under ansible-core 2.19. It panics if v contains a function or an object.
func store(v py.Value) py.Value {
	isCode := func(part py.Value) bool { return py.Is[*py.Func](py.Known(part)) || py.Is[*py.Object](part) }
	if part := py.Find(v, isCode); part != nil {
		panic(py.Want("a value that a variable can hold", part))
	}
	return v
}
