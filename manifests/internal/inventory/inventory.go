// Package inventory shows a manifest the hosts among which it runs: as the root inventory of
// expressions, and under Ansible's names in Jinja. It asks for each value when it is read, so a
// host learns of other hosts only what its manifest uses.
package inventory

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/outside"
)

// Inventory is the hosts of a run.
type Inventory = outside.Inventory

// Group is a group of an Inventory.
type Group = outside.Group

// Value is a variable of one host of an Inventory.
type Value = outside.HostValue

// Address is the variable for the name by which ssh reaches a host. Unlike ansible_host, every host has it.
const Address = "@address"

// of returns the value for a string or a list of strings.
func of[T string | []string](v T) Value {
	text, _ := json.Marshal(v) // every string has a JSON form
	return Value{YAML: string(text)}
}

// Single returns the inventory of a machine that knows no other.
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
