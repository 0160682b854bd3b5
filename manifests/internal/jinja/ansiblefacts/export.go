package ansiblefacts

import (
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
	"github.com/settle-cm/settle/model/value"
)

// Export returns a fact, named with its prefix ansible_, as data for another host. It returns nil for a
// fact that the machine lacks, and for ansible_local, ansible_python, ansible_mounts and ansible_selinux, which stay on their host.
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

// Import returns the result of Export as the value that a template has on the host itself.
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
