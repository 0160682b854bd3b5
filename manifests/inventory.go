package manifests

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/inventory"
	"github.com/settle-cm/settle/manifests/outside"
)

// Inventory is the hosts of a run, as one of them sees them.
type Inventory = inventory.Inventory

// InventoryGroup is a group of an Inventory.
type InventoryGroup = inventory.Group

// InventoryValue is a variable of one host of an Inventory.
type InventoryValue = inventory.Value

// InventoryAddress is the variable of an Inventory for the name by which ssh reaches a host.
const InventoryAddress = inventory.Address

// SingleInventory returns the inventory of a machine that knows its own groups, and no other machine.
func SingleInventory(name string, groups []string) *Inventory {
	inv := inventory.Single(name, groups)
	inv.IsListed = true
	return inv
}

// InventoryUndefined is the error of RenderInventoryValue for a name that no variable has.
type InventoryUndefined = inventory.Undefined

// RenderInventoryValue returns a variable of an Ansible inventory as YAML, with its {{ … }} rendered.
func RenderInventoryValue(n *yaml.Node, inv *Inventory) (string, error) {
	v, err := inventory.Render(n, inv, outside.Ansible214)
	return v.YAML, err
}

// RenderInventoryValueAs is RenderInventoryValue for a value of the manifest's key ansible.
func RenderInventoryValueAs(version outside.Ansible, n *yaml.Node, inv *Inventory) (InventoryValue, error) {
	return inventory.Render(n, inv, version)
}
