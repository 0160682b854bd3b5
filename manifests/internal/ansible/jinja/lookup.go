package jinja

import (
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

// IsLookup reports whether name is one of Ansible's lookup functions.
func IsLookup(name string) bool { return name == "lookup" || name == "query" || name == "q" }

// defineLookup returns the function lookup, query or q, or nil for any other name.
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

// LookUp renders the template for lookup('template'), and returns the same results as EvaluateBoth. asData is the
// `convert_data` option, which only ansible-core 2.14 honors: if it is false, the result stays a string.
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
