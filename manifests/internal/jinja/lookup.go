package jinja

import (
	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
)

// IsLookup reports whether a name is that of Ansible's function lookup, or of its forms that return a list.
func IsLookup(name string) bool { return name == "lookup" || name == "query" || name == "q" }

// defineLookup returns such a function, nil for another name.
func (r *run) defineLookup(name string) py.Value {
	if !IsLookup(name) {
		return nil
	}
	return &py.Func{Name: name, Call: func(a py.Args) py.Value {
		if r.Query == nil {
			panic(py.Errorf("%s() is not possible here", name))
		}
		return r.Query(name, a)
	}}
}

// LookUp renders the template for lookup('template'). With asData, the result is read as the value of a variable is.
func (f *File) LookUp(c Context, asData bool) (py.Value, *Error) {
	c.byLookup = true
	if asData {
		return f.Evaluate(c)
	}
	text, failure := f.Render(c)
	return &py.Tagged{Str: py.Str(text), Tag: py.Kept}, failure
}
