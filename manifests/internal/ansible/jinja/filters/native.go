package filters

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/formats"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

// takesUndefined lists the filters and tests that accept an undefined value in ansible-core 2.19.
var takesUndefined = []string{"default", "d", "ternary", "defined", "undefined", "mandatory", "type_debug"}

var failsAtUndefined = []string{"mandatory", "type_debug"}

// Filters that pass list items or map values through without inspecting them. In ansible-core 2.19, an undefined item still
// makes the result undefined.
var (
	passesItems  = []string{"list", "reverse", "zip", "product", "batch", "shuffle", "bool"}
	passesValues = []string{"combine", "dict2items", "items", "dictsort", "bool"}
)

// findUndefined returns the undefined input that makes ansible-core 2.19 skip a filter or test, or nil.
func findUndefined(name string, v py.Value, a py.Args) py.Value {
	if u := a.FindUndefined(v); u != nil && !slices.Contains(takesUndefined, name) {
		return u
	}
	var parts []py.Value
	if l, ok := v.(*py.List); ok && slices.Contains(passesItems, name) {
		parts = l.Items
	}
	if d, ok := v.(*py.Dict); ok && slices.Contains(passesValues, name) {
		parts = slices.Clone(d.Values)
		for _, other := range a.List {
			parts = append(parts, py.Parts(other)...)
		}
	}
	if at := slices.IndexFunc(parts, py.IsMissing); at >= 0 {
		return parts[at]
	}
	return nil
}

// excuse handles a panic in a filter or test. In ansible-core 2.19, an undefined value that caused the panic becomes the
// result. Otherwise excuse panics again.
func excuse(name string, p any, rules *py.Rules) py.Value {
	err, ok := p.(*py.Error)
	if !ok {
		panic(p)
	}
	isMissing := err.Undefined != nil && py.IsMissing(err.Undefined)
	if isMissing && !slices.Contains(failsAtUndefined, strings.TrimPrefix(name, "ansible.builtin.")) && rules.ChooseNative() {
		return err.Undefined
	}
	err.Message = name + ": " + err.Message
	panic(err)
}

// defaultFilter implements the default filter. In ansible-core 2.19, it replaces the result of `x if false` (no else) only
// with boolean=true.
func defaultFilter(v py.Value, a py.Args) py.Value {
	p := a.Bind("default_value", "boolean")
	if py.IsLenient(v) && !p.Bool(1) && a.Rules.ChooseNative() {
		return v
	}
	if py.Is[*py.Undefined](v) || p.Bool(1) && !py.Truth(v) {
		return p.Or(0, py.Str(""))
	}
	return v
}

// withTextKeys wraps a JSON filter to convert map keys to strings before sorting, as ansible-core 2.19 does.
func withTextKeys(write py.Method) py.Method {
	isNoText := func(key py.Value) bool { return !py.Is[py.Str](py.Unmark(key)) }
	hasOtherKey := func(v py.Value) bool {
		d, ok := v.(*py.Dict)
		return ok && slices.ContainsFunc(d.Keys, isNoText)
	}
	spellKeys := func(v py.Value) py.Value {
		if !hasOtherKey(v) {
			return v
		}
		d, spelled := py.As[*py.Dict](v), &py.Dict{}
		for i, key := range d.Keys {
			if isNoText(key) {
				key = py.Str(formats.JSON{}.Write(key))
			}
			spelled.Set(key, d.Values[i])
		}
		return spelled
	}
	return func(v py.Value, a py.Args) py.Value {
		if py.Find(v, hasOtherKey) != nil && a.Rules.ChooseNative() {
			v = py.Replace(v, spellKeys)
		}
		return write(v, a)
	}
}

// boolFilter implements the bool filter. None stays None in ansible-core 2.14, and becomes false in 2.19.
func boolFilter(v py.Value, a py.Args) py.Value {
	a.Bind()
	if py.Is[py.None](v) && a.Rules.ChooseNative() {
		return py.Bool(false)
	}
	return toBool(v)
}
