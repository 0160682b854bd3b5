package inventory

import (
	"gopkg.in/yaml.v3"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/manifests/outside"
)

// NewRules returns the Jinja rules for the ansible-core version that the manifest's `ansible` key selects.
func NewRules(version outside.Ansible) *py.Rules {
	return &py.Rules{IsNative: version == outside.Ansible219, Compares: version == ""}
}

// notCompared is the Value.Native for a value that could not be computed under ansible-core 2.19. It is deliberately
// invalid YAML.
const notCompared = "]"

// describeBoth encodes a rendered variable as a Value, and includes the ansible-core 2.19 result if that differs.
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
	_ = py.Try(func() { text = write(v) }) // a failure under the 2.19 rules is not the manifest's error
	return text
}

// readNative returns a variable's value under ansible-core 2.19, or nil if it is the same as under 2.14.
func readNative(found Value) (v py.Value) {
	if found.Native == "" {
		return nil
	}
	v = py.NotCompared()
	if n, _ := parseValue(Value{YAML: found.Native}); n != nil {
		_ = py.Try(func() { v = convert(n, func(n *yaml.Node) py.Value { return py.Str(n.Value) }) }) // on failure, v remains NotCompared
	}
	return v
}
