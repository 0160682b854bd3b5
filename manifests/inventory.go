package manifests

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/ansible/inventory"
	"github.com/settle-cm/settle/manifests/outside"
)

// Inventory describes all hosts of a run, from the viewpoint of one host.
type Inventory = inventory.Inventory

// InventoryGroup is a host group in an Inventory.
type InventoryGroup = inventory.Group

// InventoryValue is a variable of one host of an Inventory.
type InventoryValue = inventory.Value

// InventoryAddress is the name of the inventory variable that contains a host's ssh address.
const InventoryAddress = inventory.Address

// SingleInventory returns an inventory with a single host, which is in the given groups.
func SingleInventory(name string, groups []string) *Inventory {
	inv := inventory.Single(name, groups)
	inv.IsListed = true
	return inv
}

// InventoryUndefined is the error that RenderInventoryValue returns for an undefined variable.
type InventoryUndefined = inventory.Undefined

// RenderInventoryValue returns a variable of an Ansible inventory with its {{ … }} rendered. version comes from the
// manifest's `ansible` key.
func RenderInventoryValue(version outside.Ansible, n *yaml.Node, inv *Inventory) (InventoryValue, error) {
	return inventory.Render(n, inv, version)
}
