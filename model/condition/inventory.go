package condition

import (
	"github.com/expr-lang/expr/ast"
)

// visitInventory loads the part of the inventory that an inventory.* path can reach.
func (c *checker) visitInventory(path []*ast.MemberNode) {
	if c.names.Inventory == nil {
		c.refuse(path[0], "the inventory is not known here", "")
		return
	}
	if c.names.CheckFact != nil && NamesFact(listNames(path)) {
		c.visitFact(path[3], listNames(path)[3:])
		return
	}
	part, mistake := c.names.Inventory(listNames(path))
	if mistake != nil {
		c.refuse(path[0].Property, mistake.Message, mistake.Suggestion)
		return
	}
	m, _ := part.(map[string]any)
	c.inventory = mergeMaps(c.inventory, m)
	c.checkKeys(m, path)
	if names := listNames(path); names[0] != "hosts" || len(names) > 2 && names[1] != "" { // listing all hosts would flood the report
		c.addUse("inventory", m, path)
	}
}

func mergeMaps(into, more map[string]any) map[string]any {
	if into == nil {
		into = map[string]any{}
	}
	for key, v := range more {
		if inner, isMap := v.(map[string]any); isMap {
			known, _ := into[key].(map[string]any)
			v = mergeMaps(known, inner)
		}
		into[key] = v
	}
	return into
}
