package filters

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/internal/jinja/formats"
	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
)

// takesUndefined lists the filters and tests that 2.19 calls with an undefined value.
var takesUndefined = []string{"default", "d", "ternary", "defined", "undefined", "mandatory", "type_debug"}

var failsAtUndefined = []string{"mandatory", "type_debug"}

// These filters pass the items of a list, or the values of a map, on without a look at them. In 2.19 they stop at an undefined one.
var (
	passesItems  = []string{"list", "reverse", "zip", "product", "batch", "shuffle", "bool"}
	passesValues = []string{"combine", "dict2items", "items", "dictsort", "bool"}
)

// findUndefined returns the undefined value that keeps 2.19 from applying a filter or a test, nil for none.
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

// excuse returns the result of a filter or a test that has panicked, or panics on. In 2.19, one
// that meets an undefined value is undefined itself.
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

// defaultFilter keeps the result of an if without else in 2.19, unless it replaces every false value.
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

// withTextKeys returns a filter that writes JSON. 2.19 turns the keys into strings first, and sorts these.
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

// boolFilter leaves null as it is in 2.14.
func boolFilter(v py.Value, a py.Args) py.Value {
	a.Bind()
	if py.Is[py.None](v) && a.Rules.ChooseNative() {
		return py.Bool(false)
	}
	return toBool(v)
}
