package inventory

import (
	"strings"

	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/lookups"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/manifests/outside"
)

const suggestPlain = "write the value itself into the inventory"

// defineQuery returns the implementation of lookup() and query() for inventory values, which support only env, file and
// vars.
func defineQuery(inv *Inventory, variable func(name string) py.Value) func(string, py.Args) py.Value {
	return func(function string, a py.Args) py.Value {
		kind := ""
		if len(a.List) > 0 {
			kind = strings.TrimPrefix(py.String(a.List[0]), "ansible.builtin.")
		}
		switch {
		case inv.Env != nil && function == "lookup" && kind == "env":
			return readEnv(inv, a)
		case inv.ReadShared == nil:
			panic(py.Errorf("lookup() is supported only as lookup('env', NAME) in a login").Suggest(suggestPlain))
		case kind != "file" && kind != "vars":
			panic(py.Errorf("a value that is read through the inventory can have only the lookups file and vars, and env in a login").Suggest(suggestPlain))
		}
		search := lookups.Search{Root: inv.Dir, Dirs: []string{inv.Dir}, Alias: func() string { return inv.Dir }, Read: inv.ReadShared}
		note := func(string, string) {} // notes are reported for the host that owns the value
		return lookups.Lookups{Search: search, Rules: a.Rules, Open: openClear, Variable: variable, Note: note, Doubt: note}.Call(function, a)
	}
}

func openClear(f lookups.File) string {
	if outside.IsVault(f.Data) || strings.HasSuffix(f.Path, outside.EncryptedExtension) {
		panic(py.Errorf("its lookup reads an encrypted file, and the inventory shows no secrets"))
	}
	return string(f.Data)
}

// readEnv implements lookup('env', …).
func readEnv(inv *Inventory, a py.Args) py.Value {
	p := a.Bind("plugin", "name", "default")
	text, isSet := inv.Env(py.String(p.At(1)))
	if len(a.List) > 2 {
		panic(py.Errorf("lookup('env') with several names is not supported"))
	}
	if !isSet && p[2] != nil {
		return p[2]
	}
	return py.Str(text)
}
