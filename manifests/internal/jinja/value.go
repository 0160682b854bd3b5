package jinja

import (
	"slices"
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
)

// IsTemplate reports whether Ansible renders a string when it is the value of a variable.
func IsTemplate(text string) bool {
	return strings.Contains(text, "{") && (strings.Contains(text, "{{") || strings.Contains(text, "{%") || strings.Contains(text, "{#"))
}

// Evaluate renders the template as the value of a variable. Ansible makes a string of it, and then reads
// a string that looks like a list, a map or a boolean of Python as one. So {{ 1 + 1 }} is the string 2.
func (f *File) Evaluate(c Context) (v py.Value, failure *Error) {
	failure = f.run(c, true, func(r *run) {
		text := r.out.String()
		if r.writes == 1 && py.HasTag(r.last, py.Kept) && py.String(r.last) == text {
			v = r.last
		} else if v = readLiteral(text); v != nil {
			r.derive(v, py.Str(text), py.Args{})
			return
		}
		if breaks := f.missingBreaks(r); breaks != "" || v == nil {
			v = py.Str(text + breaks)
		}
	})
	return v, failure
}

// Catch calls a function that renders values, and returns the *Error with which it panics.
func Catch(render func()) (failure *Error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *Error:
			failure = p
		default:
			panic(p)
		}
	}()
	render()
	return nil
}

// keepsString lists the filters whose result stays a string in the value of a variable.
var keepsString = []string{"string", "to_json", "to_nice_json", "to_yaml", "to_nice_yaml"}

// tagResult returns the result of a filter, with the tag that it needs in the value of a variable.
func (r *run) tagResult(filter string, v py.Value) py.Value {
	if s, ok := v.(py.Str); ok && r.isValue && slices.Contains(keepsString, filter) {
		return &py.Tagged{Str: s, Tag: py.Kept}
	}
	return v
}
