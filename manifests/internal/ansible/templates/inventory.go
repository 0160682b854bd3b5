package templates

import (
	"slices"

	"github.com/settle-cm/settle/manifests/internal/ansible/inventory"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model/value"
)

// NameMachine derives a machine's inventory_hostname from its facts.
func (s *Set) NameMachine(all, given value.Map) string {
	s.Machine.Host, s.Machine.Given = all, given
	name, _ := s.Machine.Lookup("inventory_hostname").(py.Str)
	return string(name)
}

// lookupInventory resolves an undeclared name through the inventory. isDecided is true if the search must stop here. A
// variable that the inventory sets never falls back to a default, because the output would differ from Ansible's.
func (r *rendering) lookupInventory(name string) (v py.Value, isDecided bool) {
	if r.Values.Declares(name) {
		return nil, false
	}
	if inventory.Defines(name) {
		inv := r.Values.Inventory(true)
		if r.unknown = r.unknown || inv == nil; inv == nil {
			return nil, true
		}
		if slices.Contains([]string{"groups", "group_names", "hostvars"}, name) {
			r.Values.NoteGroups()
		}
		return inventory.Jinja{Inventory: inv, Facts: hostFacts{r, inv}, Rules: r.set.Rules}.Lookup(name), true
	}
	if inv := r.Values.Inventory(false); inv != nil && slices.Contains(inv.Names, name) {
		panic(py.Errorf("the inventory sets %s, and the manifest does not declare it", name).Suggest("declare it under vars"))
	}
	return nil, false
}
