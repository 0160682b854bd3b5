package hosts

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Inventory is the hosts of a list or a file, in the order in which it first names them.
type Inventory struct {
	Hosts  []Host
	Groups []string   // also those without a host
	Files  []string   // the files of values of all hosts and groups
	Unread []Variable // variables of an Ansible inventory that settle does not read

	IsAnsible bool // Ansible could read it, and with it group_vars and host_vars
}

// Variable is a variable in an inventory of Ansible.
type Variable struct {
	Name string
	Pos  model.Pos
}

// The groups that need no definition.
const (
	groupAll       = "all"
	groupUngrouped = "ungrouped"
)

// node is a host or a group while a file is read.
type node struct {
	name    string
	pos     model.Pos
	named   Login // what the name of a host says
	login   Login
	values  []Values
	parents []*node
	depth   int // of a group, below all; 0 before it is known, -1 while it is counted
}

// builder collects what the readers of all formats find.
type builder struct {
	hosts, groups []*node
	byName        map[[2]string]*node // by kind and name
	isAnsible     bool
	found         Inventory
}

func newBuilder() *builder { return &builder{byName: map[[2]string]*node{}} }

// group returns the group of a name, and adds it when it is new.
func (b *builder) group(pos model.Pos, name string) *node {
	key := [2]string{"group", name}
	if b.byName[key] == nil {
		b.byName[key] = &node{name: name, pos: pos}
		b.groups = append(b.groups, b.byName[key])
	}
	return b.byName[key]
}

// addHosts returns the hosts that a name with ranges stands for, and adds those that are new.
// group may be nil.
func (b *builder) addHosts(pos model.Pos, pattern string, group *node) ([]*node, error) {
	names, err := expand(pos, pattern)
	if err != nil {
		return nil, err
	}
	var added []*node
	for _, name := range names {
		key := [2]string{"host", name}
		if b.byName[key] == nil {
			login, err := parseName(pos, name)
			if err != nil {
				return nil, err
			}
			b.byName[key] = &node{name: name, pos: pos, named: login}
			b.hosts = append(b.hosts, b.byName[key])
		}
		b.byName[key].join(group)
		added = append(added, b.byName[key])
	}
	if len(b.hosts) > maxHosts {
		return nil, refuseTooMany(pos)
	}
	return added, nil
}

func (n *node) join(group *node) {
	if group != nil && group.name != groupAll && !slices.Contains(n.parents, group) {
		n.parents = append(n.parents, group)
	}
}

// setAnsible takes a variable of an Ansible inventory: those that say how to log in.
func (b *builder) setAnsible(n *node, v Variable, text string) error {
	switch strings.Replace(v.Name, "ansible_ssh_", "ansible_", 1) {
	case "ansible_host":
		return n.login.set(v.Pos, "address", text)
	case "ansible_user":
		return n.login.set(v.Pos, "user", text)
	case "ansible_port":
		return n.login.set(v.Pos, "port", text)
	case "ansible_private_key_file":
		n.login.KeyFile = text
		return nil
	case "ansible_become":
		if !slices.Contains([]string{"true", "yes", "on", "1"}, strings.ToLower(text)) {
			return nil
		}
	}
	if !slices.ContainsFunc(b.found.Unread, func(other Variable) bool { return other.Name == v.Name }) {
		b.found.Unread = append(b.found.Unread, v)
	}
	return nil
}

// finish gives each host what its groups have. A group wins over those that contain it, and
// among others the later one wins: in the file, and for Ansible in the alphabet.
func (b *builder) finish() (*Inventory, error) {
	all := b.group(model.Pos{}, groupAll)
	for _, g := range b.groups {
		if err := g.countDepth(); err != nil {
			return nil, err
		}
		b.found.Groups = append(b.found.Groups, g.name)
	}
	all.depth, b.found.IsAnsible = 0, b.isAnsible
	slices.SortStableFunc(b.groups, func(x, y *node) int {
		if b.isAnsible && x.depth == y.depth {
			return cmp.Compare(x.name, y.name)
		}
		return cmp.Compare(x.depth, y.depth)
	})
	if b.isAnsible {
		b.mergePorts()
	}
	for _, n := range b.hosts {
		b.found.Hosts = append(b.found.Hosts, b.resolve(n))
	}
	return &b.found, nil
}

// mergePorts makes one host of web1 and web1:2222 in an inventory with groups: Ansible needs the
// port only once. A name with several ports stays several hosts.
func (b *builder) mergePorts() {
	ported := map[string][]*node{}
	for _, n := range b.hosts {
		if bare, ok := strings.CutSuffix(n.name, ":"+n.named.Port); ok {
			ported[bare] = append(ported[bare], n)
		}
	}
	b.hosts = slices.DeleteFunc(b.hosts, func(n *node) bool {
		same := ported[n.name]
		if len(same) != 1 || len(n.parents)+len(same[0].parents) == 0 {
			return false
		}
		same[0].login = same[0].login.over(n.login)
		for _, group := range n.parents {
			same[0].join(group)
		}
		return true
	})
}

func (b *builder) resolve(n *node) Host {
	h := Host{Name: n.name}
	above := map[*node]bool{}
	n.markParents(above)
	for _, g := range b.groups {
		if above[g] || g.name == groupAll || g.name == groupUngrouped && len(above) == 0 {
			h.Groups, h.Login, h.Values = append(h.Groups, g.name), g.login.over(h.Login), append(h.Values, g.values...)
		}
	}
	named := n.named
	named.Address = cmp.Or(h.Address, named.Address)
	h.Login, h.Values = n.login.over(named).over(h.Login), append(h.Values, n.values...)
	return h
}

func (n *node) markParents(marked map[*node]bool) {
	for _, parent := range n.parents {
		if !marked[parent] {
			marked[parent] = true
			parent.markParents(marked)
		}
	}
}

func (n *node) countDepth() error {
	if n.depth < 0 {
		return refuse(n.pos, fmt.Sprintf("the group %q contains itself", n.name), "remove it from the children of its own children")
	}
	if n.depth > 0 {
		return nil
	}
	n.depth = -1
	depth := 1
	for _, parent := range n.parents {
		if err := parent.countDepth(); err != nil {
			return err
		}
		depth = max(depth, parent.depth+1)
	}
	n.depth = depth
	return nil
}
