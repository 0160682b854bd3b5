package inventory

import (
	"gopkg.in/yaml.v3"

	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
	"github.com/settle-cm/settle/manifests/outside"
)

// NewRules returns the rules for a value of the manifest's key ansible.
func NewRules(version outside.Ansible) *py.Rules {
	return &py.Rules{IsNative: version == outside.Ansible219, Compares: version == ""}
}

// notCompared is the Value.Native of a value that the comparison does not know. It is no valid YAML.
const notCompared = "]"

// describeBoth returns a rendered variable, with the value of 2.19 if that differs.
func describeBoth(v, native py.Value) Value {
	v, native = py.Export(v), py.Export(native)
	both := Value{YAML: write(v)}
	if !py.Identical(v, native) {
		both.Native = writeNative(native)
		both.HasOtherText = !py.Identical(py.SpellNumbers(v), py.SpellNumbers(native))
	}
	return both
}

func writeNative(v py.Value) (text string) {
	text = notCompared
	_ = py.Try(func() { text = write(v) }) // a mistake under the other rules is none of the manifest
	return text
}

// readNative returns the value that 2.19 has for a variable, nil for the same as in 2.14.
func readNative(found Value) (v py.Value) {
	if found.Native == "" {
		return nil
	}
	v = py.NotCompared()
	if n, _ := parseValue(Value{YAML: found.Native}); n != nil {
		_ = py.Try(func() { v = convert(n, func(n *yaml.Node) py.Value { return py.Str(n.Value) }) }) // as in writeNative
	}
	return v
}
