// Package inventory exposes the host inventory to a manifest, as ${inventory.…} in expressions and under Ansible's names,
// such as hostvars, in Jinja. Values are fetched on demand, so a host receives only the data about other hosts that its
// manifest uses.
//
// Packages manifests, eval and templates call it. Start at Select and Jinja.Lookup.
package inventory

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/outside"
)

// Inventory describes the hosts of a run.
type Inventory = outside.Inventory

// Group is a group of an Inventory.
type Group = outside.Group

// Value is a variable of one host of an Inventory.
type Value = outside.HostValue

// Address is the internal variable with the address that ssh connects to. Unlike ansible_host, it is set for every host.
const Address = "@address"

// of encodes a string or a list of strings as a Value.
func of[T string | []string](v T) Value {
	text, _ := json.Marshal(v) // cannot fail for strings
	return Value{YAML: string(text)}
}

// Single returns an inventory with only one host, which is in the given groups.
func Single(name string, groups []string) *Inventory {
	groups = append([]string{}, groups...)
	slices.Sort(groups)
	all := []Group{{Name: "all", Hosts: []string{name}}, {Name: "ungrouped"}}
	if len(groups) == 0 {
		groups, all[1].Hosts = []string{"ungrouped"}, all[0].Hosts
	} else {
		for _, group := range groups {
			all = append(all, Group{Name: group, Hosts: all[0].Hosts})
		}
	}
	short, _, _ := strings.Cut(name, ".")
	own := map[string]Value{"inventory_hostname": of(name), "inventory_hostname_short": of(short), Address: of(name), "ansible_host": of(name), "group_names": of(groups)}
	return &Inventory{Name: name, Groups: func() []Group { return all }, Values: func(variable string, hosts []string) []Value {
		return slices.Repeat([]Value{own[variable]}, len(hosts))
	}}
}

func parseValue(v Value) (*yaml.Node, error) {
	var document yaml.Node
	if v.Problem != "" {
		return nil, errors.New(v.Problem)
	}
	if err := yaml.Unmarshal([]byte(v.YAML), &document); err != nil || len(document.Content) == 0 {
		return nil, err
	}
	return document.Content[0], nil
}
