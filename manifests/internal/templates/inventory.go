package templates

import (
	"slices"

	"github.com/settle-cm/settle/manifests/internal/inventory"
	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
	"github.com/settle-cm/settle/model"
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
	if !model.ShowsInventory.In(r.Edition) && !inventory.IsUserOrPort(name) || r.Values.Declares(name) {
		return nil, false
	}
	if inventory.Defines(name) && model.ShowsInventory.In(r.Edition) {
		inv := r.Values.Inventory(true)
		if r.unknown = r.unknown || inv == nil; inv == nil {
			return nil, true
		}
		if slices.Contains([]string{"groups", "group_names", "hostvars"}, name) {
			r.Values.NoteGroups()
		}
		return inventory.Jinja{Inventory: inv, Facts: hostFacts{r, inv}, Rules: r.set.Rules}.Lookup(name), true
	}
	inv := r.Values.Inventory(false)
	switch {
	case inv == nil || !slices.Contains(inv.Names, name):
		return nil, false
	case model.ReadsInventoryValues.In(r.Edition):
		panic(py.Errorf("the inventory sets %s, and the manifest does not declare it", name).Suggest("declare it under vars"))
	case r.login == refuseLogin || r.reads != nil: // other renderings share the result of a deferred value
		panic(py.Errorf("the inventory sets %s, and edition 1 does not read it", name).Suggest("write edition: 2 to get the value of the inventory, or give " + name + " under with"))
	case r.login == hideLogin:
		return nil, true
	}
	r.hasReadLogin = true
	return inventory.Jinja{Inventory: inv}.Lookup(name), true
}

// loginRule says what a template of edition 1 gets for the user or the port that the inventory sets.
type loginRule int

const (
	refuseLogin loginRule = iota
	showLogin
	hideLogin
)

// compareWithoutLogin accepts the output of a template of edition 1 that has read the login, if it is the same without the login.
// Otherwise neither is safe: a default is not what Ansible writes, and the login would change a file that edition 1 has written.
func (s *Set) compareWithoutLogin(res Resource, with Output) Output {
	r := s.start(res)
	r.login = hideLogin
	if out := r.run(); r.unknown || out.OK && out.Text == with.Text {
		return out
	}
	return s.start(res).run()
}
