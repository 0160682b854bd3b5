package templates

import (
	"slices"

	"github.com/settle-cm/settle/manifests/internal/inventory"
	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
	"github.com/settle-cm/settle/model/value"
)

// NameMachine returns the name that a machine with these facts has for itself.
func (s *Set) NameMachine(all, given value.Map) string {
	s.Machine.Host, s.Machine.Given = all, given
	name, _ := s.Machine.Lookup("inventory_hostname").(py.Str)
	return string(name)
}

// lookupInventory returns the value of a name that the manifest does not declare, and whether the inventory decides it.
// A variable that the inventory sets never falls back to a default: that would be another file than Ansible's.
func (r *rendering) lookupInventory(name string) (v py.Value, isDecided bool) {
	if r.Edition < 2 && !inventory.IsUserOrPort(name) || r.Values.Declares(name) {
		return nil, false
	}
	if inventory.Defines(name) && r.Edition >= 2 {
		inv := r.Values.Inventory(true)
		if r.unknown = r.unknown || inv == nil; inv == nil {
			return nil, true
		}
		return inventory.Jinja{Inventory: inv, Fact: r.fact}.Lookup(name), true
	}
	if inv := r.Values.Inventory(false); inv == nil || !slices.Contains(inv.Names, name) {
		return nil, false
	}
	if r.Edition < 2 {
		panic(py.Errorf("the inventory sets %s, and edition 1 does not read it", name).Suggest("write edition: 2, or use a variable in its place"))
	}
	panic(py.Errorf("the inventory sets %s, and the manifest does not declare it", name).Suggest("declare it under vars"))
}
