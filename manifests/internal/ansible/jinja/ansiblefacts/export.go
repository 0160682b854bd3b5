package ansiblefacts

import (
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model/value"
)

// Export returns an ansible_* fact as plain data for use on another host. It returns nil if the fact is missing, and for
// ansible_local, ansible_python, ansible_mounts and ansible_selinux, which are never shared.
func (m *Machine) Export(name string) any {
	name = strings.TrimPrefix(name, "ansible_")
	if name == "mounts" {
		return nil
	}
	switch v := m.fact(name).(type) {
	case py.Str:
		return string(v)
	case py.Int:
		return int(v)
	case *py.List:
		list := make([]any, len(v.Items))
		for i, item := range v.Items {
			list[i] = py.Text(item)
		}
		return list
	}
	v, _ := m.derived.At(name)
	return v
}

// Import converts a result of Export back to a template value.
func Import(name string, v any) py.Value {
	items, isList := v.([]any)
	if !isList {
		return convert(name, v)
	}
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i], _ = value.Text(item)
	}
	return py.Strings(texts)
}
