package templates

import (
	"slices"

	"github.com/settle-cm/settle/manifests/internal/inventory"
	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
	"github.com/settle-cm/settle/model"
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
	case r.login == refuseLogin || r.reads != nil: // a Deferred's result is cached, so it must not read the login
		panic(py.Errorf("the inventory sets %s, and edition 1 does not read it", name).Suggest("write edition: 2 to get the value of the inventory, or give " + name + " under with"))
	case r.login == hideLogin:
		return nil, true
	}
	r.hasReadLogin = true
	return inventory.Jinja{Inventory: inv}.Lookup(name), true
}

// loginRule controls whether an edition 1 template gets the inventory's ssh user and port: reading them is an error,
// succeeds, or yields undefined.
type loginRule int

const (
	refuseLogin loginRule = iota
	showLogin
	hideLogin
)

// compareWithoutLogin handles an edition 1 template that read the inventory's ssh user or port. It renders the template
// again without them, and fails if the output differs. Neither output is safe then: one differs from Ansible's, and the
// other would change a file that edition 1 wrote earlier.
func (s *Set) compareWithoutLogin(res Resource, with Output) Output {
	r := s.start(res)
	r.login = hideLogin
	if out := r.run(); r.unknown || out.OK && out.Text == with.Text {
		return out
	}
	return s.start(res).run()
}
