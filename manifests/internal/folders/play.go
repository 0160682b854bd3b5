package folders

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/parse"
)

// JoinRoles lets the roles used in entries read each other's variables, as in an Ansible play. Call it after all types are
// loaded.
func (c *Catalog) JoinRoles(entries []*yaml.Node) {
	byName := map[string]*eval.Declared{}
	for _, folder := range c.Used {
		folder.Declared.Use(c.listNamed(folder.Entries))
		byName[folder.Name] = folder.Declared
	}
	c.Env.JoinRoles(c.listNamed(entries...), byName)
}

// listNamed returns the folder-defined types used in the given resource lists, in order. Each list may be nil.
func (c *Catalog) listNamed(lists ...*yaml.Node) (named []*eval.Declared) {
	for _, list := range lists {
		if list == nil || list.Kind != yaml.SequenceNode {
			continue
		}
		for _, n := range list.Content {
			for key := range parse.Pairs(parse.Target(n)) {
				if folder := c.byName[key.Value]; folder != nil {
					named = append(named, folder.Declared)
				}
			}
		}
	}
	return named
}
