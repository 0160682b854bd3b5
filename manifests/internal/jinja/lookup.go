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

// LookUp renders the template for lookup('template'), with the results of EvaluateBoth. asData is the
// option convert_data, which only 2.14 reads: without it, the result stays a string.
func (f *File) LookUp(c Context, asData bool) (v, native py.Value, failure *Error) {
	c.byLookup = true
	if asData || c.Rules.IsNative {
		return f.EvaluateBoth(c)
	}
	m := f.record(c, func(c Context) {
		var text string
		text, failure = f.Render(c)
		v = &py.Tagged{Str: py.Str(text), Tag: py.Kept}
		c.Rules.ChooseNative()
	})
	if m == nil || failure != nil {
		return v, nil, failure
	}
	native, nativeFailure := f.Evaluate(m.again(true))
	if nativeFailure != nil {
		native = py.NotCompared()
	}
	return v, native, nil
}
