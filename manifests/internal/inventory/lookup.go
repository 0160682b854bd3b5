package inventory

import (
	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
)

const suggestPlain = "write the value itself into the inventory"

// defineLookup returns Ansible's function lookup for a value of an inventory. It reads only the environment, and only for a login.
func defineLookup(inv *Inventory) py.Value {
	return &py.Func{Name: "lookup", Call: func(a py.Args) py.Value {
		if inv.Env == nil || len(a.List) == 0 || a.List[0] != py.Str("env") && a.List[0] != py.Str("ansible.builtin.env") {
			panic(py.Errorf("lookup() is supported only as lookup('env', NAME) in a login").Suggest(suggestPlain))
		}
		p := a.Bind("plugin", "name", "default")
		text, isSet := inv.Env(py.String(p.At(1)))
		if len(a.List) > 2 {
			panic(py.Errorf("lookup('env') with several names is not supported"))
		}
		if !isSet && p[2] != nil {
			return p[2]
		}
		return py.Str(text)
	}}
}
