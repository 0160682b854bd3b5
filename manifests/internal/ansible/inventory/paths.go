package inventory

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
	"github.com/settle-cm/settle/model/value"
)

// Keys are the valid names after "inventory." in an expression.
var Keys = []string{"name", "group_names", "groups", "hosts"}

// hostKeys maps the keys under inventory.hosts.HOST to the inventory variables that provide them.
var hostKeys = [][2]string{{"name", "inventory_hostname"}, {"address", Address}, {"user", "ansible_user"}, {"port", "ansible_port"}, {"group_names", "group_names"}}

// Select returns the part of the inventory that an ${inventory.…} path may refer to, as a map that starts at the root. A
// computed path element is "". If the path selects whole hosts, their `vars` contain only the variables that text, the
// source file, mentions.
func Select(inv *Inventory, path []string, text string) (value.Map, *model.Advice) {
	path = append(path[:len(path):len(path)], "", "", "")
	s := selection{Inventory: inv}
	var v any
	switch path[0] {
	case "name":
		v = inv.Name
	case "group_names":
		v = s.readAll("group_names", []string{inv.Name})[0]
	case "groups":
		v = s.selectGroups(path[1])
	case "hosts":
		v = s.selectHosts(path[1:], text)
	default:
		return nil, &model.Advice{
			Message: "the inventory has no " + parse.Quote(path[0]), Suggestion: cmp.Or(entry.DidYouMean(spelling.Suggest(path[0], Keys)), "it has name, group_names, groups and hosts"),
		}
	}
	return value.Map{{Key: path[0], Value: v}}, s.mistake
}

// selection is the state of one Select call. It keeps the first error.
type selection struct {
	*Inventory
	mistake    *model.Advice
	isTolerant bool // skip a host's unknown address, since the expression may not use it
}

func (s *selection) listGroups() []Group {
	groups := s.Groups()
	if len(groups) == 0 {
		s.mistake, groups = &model.Advice{Message: noGroups}, []Group{{}}
	}
	return groups
}

const noGroups = "your machine did not send the inventory's groups to this host"

func (s *selection) selectGroups(name string) value.Map {
	groups := s.listGroups()
	if at := slices.IndexFunc(groups, func(g Group) bool { return g.Name == name }); at >= 0 {
		groups = groups[at : at+1]
	}
	m := make(value.Map, len(groups))
	for i, g := range groups {
		hosts := make([]any, len(g.Hosts))
		for n, host := range g.Hosts {
			hosts[n] = host
		}
		m[i] = value.Entry{Key: g.Name, Value: hosts}
	}
	return m
}

var namedVariable = model.Pattern(`\bvars(?:\??\.|\[["'])(\w+)`)

// selectHosts returns the hosts for the path elements after inventory.hosts.
func (s *selection) selectHosts(path []string, text string) value.Map {
	hosts := s.listGroups()[0].Hosts
	switch {
	case path[0] == "":
		s.isTolerant = true
	case slices.Contains(hosts, path[0]):
		hosts = path[:1]
	default: // unknown host: select all host names, for the error message
		path = []string{"", "name", ""}
	}
	entries, vars := make([]value.Map, len(hosts)), make([]value.Map, len(hosts))
	add := func(to []value.Map, key, variable string) {
		for i, v := range s.readAll(variable, hosts) {
			if v != nil {
				to[i] = append(to[i], value.Entry{Key: key, Value: v})
			}
		}
	}
	isOther := path[1] != "vars" && !slices.ContainsFunc(hostKeys, func(key [2]string) bool { return key[0] == path[1] })
	for _, key := range hostKeys {
		if isOther || path[1] == key[0] {
			add(entries, key[0], key[1])
		}
	}
	for _, name := range s.listWanted(path, text) {
		add(vars, name, name)
	}
	m := make(value.Map, len(hosts))
	for i, host := range hosts {
		m[i] = value.Entry{Key: host, Value: append(entries[i], value.Entry{Key: "vars", Value: append(value.Map{}, vars[i]...)})}
	}
	return m
}

// listWanted returns the host variables that a path below inventory.hosts may refer to.
func (s *selection) listWanted(path []string, text string) (names []string) {
	switch {
	case path[1] == "vars" && path[2] != "":
		return path[2:3]
	case path[1] == "vars":
		s.mistake = &model.Advice{Message: "a host gets only the variables of others that the manifest names", Suggestion: "write vars.NAME"}
	case path[1] == "facts":
		s.mistake = &model.Advice{Message: "a host gets only the facts of others that the manifest names", Suggestion: "write facts.NAME"}
	case path[1] == "":
		s.isTolerant = true
		for _, m := range namedVariable().FindAllStringSubmatch(text, -1) {
			names = append(names, m[1])
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// readAll returns the named variable for each host, with nil where it is not set.
func (s *selection) readAll(name string, hosts []string) []any {
	values := make([]any, len(hosts))
	for i, v := range s.Values(name, hosts) {
		n, err := parseValue(v)
		switch {
		case n != nil:
			values[i] = outside.Written(&parse.File{Path: "the inventory"}, n)
		case s.mistake != nil:
		case err != nil && (!s.isTolerant || name != Address):
			s.mistake = &model.Advice{Message: err.Error()}
		case isFact(name):
			s.mistake = &model.Advice{Message: describeFact(name, hosts[i]), Suggestion: suggestValue}
		}
	}
	return values
}

const suggestValue = "read the fact in the manifest or in a template, or put the value into the file of hosts"

func describeFact(name, host string) string {
	return fmt.Sprintf("%s is a fact of %s, and not a variable of the inventory", name, host)
}
