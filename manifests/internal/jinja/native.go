package jinja

import (
	"slices"

	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
)

// adopt is py.Adopt where a template can notice the copy.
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

// adoptLike adopts the result of an operator if an operand is adopted.
func adoptLike(v py.Value, operands ...py.Value) py.Value {
	if slices.ContainsFunc(operands, py.IsAdopted) {
		return py.Adopt(v)
	}
	return v
}

// enclose records the lists and maps at some depth and below in a value that is printed or stored.
// 2.19 copies them only when they are first read, so the effect of a later change is not known.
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

// checkChange refuses a method that changes an enclosed value, and encloses the arguments.
func (r *run) checkChange(method *py.Func, a py.Args) {
	if r.enclosed[method.Self] {
		panic(py.Errorf("%s changes after it has become a part of another value, which ansible-core 2.19 may have copied", method.Self.Describe()).
			Suggest("complete it first"))
	}
	depth := 1
	if method.Name == "update" || method.Name == "extend" { // they read the parts of their argument at once
		depth = 2
	}
	for _, v := range a.List {
		r.enclose(v, depth)
	}
	for _, v := range a.Named.Values {
		r.enclose(v, 1)
	}
}

// adoptAll returns the scope as an included or imported template sees it.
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

// callFunction calls a function, a method or a macro. In 2.19, only a macro and a lookup take an undefined
// argument; any other call is undefined itself then.
func (r *run) callFunction(f py.Value, a py.Args) py.Value {
	if u := a.FindUndefined(f); u != nil && !takesUndefined(f) && r.Rules.ChooseNative() {
		return u
	}
	if method, ok := f.(*py.Func); ok && r.copies && py.Changes(py.Str(method.Name)) {
		r.checkChange(method, a)
	}
	return r.adopt(py.Call(f, r.adoptArgs(a)))
}

func takesUndefined(v py.Value) bool {
	f, ok := v.(*py.Func)
	return ok && (f.IsMacro || IsLookup(f.Name))
}

// listView turns the keys, values or items of a map into a list, as 2.19 does. A loop cannot tell the two apart.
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

// store returns the result of a value's template in 2.19, and refuses one that is no data.
func store(v py.Value) py.Value {
	isCode := func(part py.Value) bool { return py.Is[*py.Func](py.Known(part)) || py.Is[*py.Object](part) }
	if part := py.Find(v, isCode); part != nil {
		panic(py.Want("a value that a variable can hold", part))
	}
	return v
}
