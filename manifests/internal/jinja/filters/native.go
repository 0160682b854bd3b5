package filters

import (
	"slices"
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
)

// takesUndefined lists the filters and tests that 2.19 calls with an undefined value.
var takesUndefined = []string{"default", "d", "mandatory", "ternary", "type_debug", "defined", "undefined"}

// call applies a filter or a test. In 2.19, one that meets an undefined value is undefined itself.
func (t table) call(noun, name string, v py.Value, a py.Args) py.Value {
	short := strings.TrimPrefix(name, "ansible.builtin.")
	apply := func() py.Value { return t.apply(noun, name, v, a) }
	if t[short] == nil || short == "mandatory" {
		return apply()
	}
	if u := a.FindUndefined(v); u != nil && !slices.Contains(takesUndefined, short) && a.Rules.ChooseNative() {
		return u
	}
	return a.Rules.PassUndefined(apply)
}

// boolFilter leaves null as it is in 2.14.
func boolFilter(v py.Value, a py.Args) py.Value {
	a.Bind()
	if py.Is[py.None](v) && a.Rules.ChooseNative() {
		return py.Bool(false)
	}
	return toBool(v)
}
