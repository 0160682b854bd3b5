package hosts

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// Inventory contains the parsed hosts and groups. Hosts are in order of first appearance.
type Inventory struct {
	Hosts  []Host
	Groups []manifests.InventoryGroup // starts with "all"; includes empty groups
	Files  []string                   // `vars_from` files of all hosts and groups
	Notes  model.Problems

	IsAnsible bool // some source is in Ansible's format, so group_vars and host_vars apply

	options Options
	byID    map[string]*Host
	isShort map[string]bool // set of host ids without their domain
}

// IsForeign reports whether name refers to a host other than h, with or without its domain, or to a group that h is not in.
func (inv *Inventory) IsForeign(h *Host, name string) bool {
	if name == h.ID || strings.HasPrefix(h.ID, name+".") || slices.Contains(h.Groups, name) {
		return false
	}
	return inv.byID[name] != nil || inv.isShort[name] || slices.ContainsFunc(inv.Groups, func(g manifests.InventoryGroup) bool { return g.Name == name })
}

// FindNamed returns the host that name refers to, with or without its domain, or nil.
func (inv *Inventory) FindNamed(name string) *Host {
	if h := inv.byID[name]; h != nil || !inv.isShort[name] {
		return h
	}
	for n := range inv.Hosts {
		if strings.HasPrefix(inv.Hosts[n].ID, name+".") {
			return &inv.Hosts[n]
		}
	}
	return nil
}

// Implicit groups.
const (
	groupAll       = "all"
	groupUngrouped = "ungrouped"
)

// node is a host or group while the inventory is being parsed.
type node struct {
	name     string
	id       string // see Host.ID
	pos      model.Pos
	named    Login    // parsed from USER@HOST:PORT in the name
	login    Login    // set in a settle-format inventory
	values   []*Layer // `vars` and `vars_from` in a settle-format inventory
	vars     *Layer   // variables in an Ansible inventory, or nil
	parents  []*node
	members  []*node // a group's direct hosts
	children []*node // a group's child groups
	isGroup  bool
	depth    int // nesting level of a group; 0 if not computed, -1 while computing
	priority int // ansible_group_priority
	rank     int // a group's precedence; higher wins

	isDefined bool    // the group has its own section or entry
	waiting   []*node // parents that listed the group before it was defined
}

// builder accumulates hosts and groups from inventories of any format.
type builder struct {
	hosts, groups []*node
	byName        map[[2]string]*node // by kind and name
	isAnsible     bool                // the current file is in Ansible's format
	found         *Inventory
}

func newBuilder(o Options) *builder {
	b := &builder{byName: map[[2]string]*node{}, found: &Inventory{options: o}}
	b.group(model.Pos{}, groupAll).isDefined = true
	b.group(model.Pos{}, groupUngrouped).isDefined = true
	return b
}

// group returns the named group, creating it if needed.
func (b *builder) group(pos model.Pos, name string) *node {
	key := [2]string{"group", name}
	if b.byName[key] == nil {
		b.byName[key] = &node{name: name, pos: pos, isGroup: true, priority: 1}
		b.groups = append(b.groups, b.byName[key])
	}
	return b.byName[key]
}

// define marks the named group as defined and returns it. Groups are ordered by their definition, not by an earlier mention
// as a child.
func (b *builder) define(pos model.Pos, name string) *node {
	g := b.group(pos, name)
	if !g.isDefined && b.groups[len(b.groups)-1] != g {
		b.groups = append(slices.DeleteFunc(b.groups, func(other *node) bool { return other == g }), g)
	}
	for _, parent := range g.waiting {
		g.join(parent)
	}
	g.isDefined, g.waiting = true, nil
	return g
}

// addHosts expands the ranges in pattern and returns the hosts, creating any new ones. It adds them to group, which may be
// nil.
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
	switch {
	case group == nil || slices.Contains(n.parents, group):
		return
	case n.isGroup:
		group.children = append(group.children, n)
	default:
		group.members = append(group.members, n)
	}
	n.parents = append(n.parents, group)
}

// isGrouped reports whether a host is in a group other than all and ungrouped.
func (n *node) isGrouped() bool {
	return slices.ContainsFunc(n.parents, func(g *node) bool { return g.name != groupAll && g.name != groupUngrouped })
}

// finish applies group settings to the hosts and returns the inventory. Child groups override their parents. At equal depth
// the later group wins: in file order or, for Ansible, by priority and then name.
func (b *builder) finish() (*Inventory, error) {
	b.mergeSpellings()
	b.joinAll()
	for _, g := range b.groups {
		if err := g.countDepth(); err != nil {
			return nil, err
		}
		b.found.Groups = append(b.found.Groups, manifests.InventoryGroup{Name: g.name, Hosts: g.listHosts()})
	}
	slices.SortStableFunc(b.groups, func(x, y *node) int {
		if b.found.IsAnsible {
			return cmp.Or(cmp.Compare(x.depth, y.depth), cmp.Compare(x.priority, y.priority), cmp.Compare(x.name, y.name))
		}
		return cmp.Compare(x.depth, y.depth)
	})
	for rank, g := range b.groups {
		g.rank = rank
	}
	var dirs []varsDir
	if b.found.IsAnsible {
		dirs = openVarsDirs(b.found.options.VarsDirs, b.found.options.Vault)
	}
	b.found.Hosts, b.found.byID, b.found.isShort = make([]Host, len(b.hosts)), make(map[string]*Host, len(b.hosts)), map[string]bool{}
	for i, n := range b.hosts {
		b.found.Hosts[i] = b.resolve(n, dirs)
		short, _, _ := strings.Cut(n.id, ".")
		b.found.byID[n.id], b.found.isShort[short] = &b.found.Hosts[i], true
	}
	return b.found, nil
}

// joinAll links every group and host to the group "all", and assigns host ids.
func (b *builder) joinAll() {
	all, ungrouped := b.groups[0], b.groups[1]
	all.children = slices.Insert(slices.DeleteFunc(all.children, func(g *node) bool { return g == ungrouped }), 0, ungrouped)
	ungrouped.parents = []*node{all}
	for _, g := range b.groups[2:] {
		if len(g.parents) == 0 {
			g.join(all)
		}
	}
	ungrouped.members = slices.DeleteFunc(ungrouped.members, (*node).isGrouped)
	count := map[string]int{}
	for _, n := range b.hosts {
		if count[n.named.Address]++; n.isGrouped() {
			n.parents = slices.DeleteFunc(n.parents, func(g *node) bool { return g == ungrouped })
		} else {
			n.join(ungrouped)
		}
	}
	for _, n := range b.hosts {
		if n.id = n.name; count[n.named.Address] == 1 {
			n.id = n.named.Address
		}
	}
}

// mergeSpellings merges web1 and ana@web1:2222 into one host if either is in a group, so that the login need be written
// only once. A name with several different logins is not merged.
func (b *builder) mergeSpellings() {
	spelled := map[string][]*node{}
	for _, n := range b.hosts {
		if n.name != n.named.Address {
			spelled[n.named.Address] = append(spelled[n.named.Address], n)
		}
	}
	b.hosts = slices.DeleteFunc(b.hosts, func(n *node) bool {
		if len(spelled[n.name]) != 1 || !n.isGrouped() && !spelled[n.name][0].isGrouped() {
			return false
		}
		spelled[n.name][0].absorb(n)
		return true
	})
}

func (n *node) absorb(other *node) {
	n.login, n.values = n.login.over(other.login), slices.Concat(other.values, n.values)
	if n.vars == nil {
		n.vars = other.vars
	} else if other.vars != nil {
		n.vars.variables = slices.Concat(other.vars.variables, n.vars.variables)
	}
	for _, group := range other.parents {
		group.members[slices.Index(group.members, other)] = n
		if !slices.Contains(n.parents, group) {
			n.parents = append(n.parents, group)
		}
	}
}

// listHosts returns the ids of a group's hosts in Ansible's order, which is breadth first.
func (n *node) listHosts() []string {
	hosts := []string{}
	seen := map[*node]bool{n: true}
	for queue := []*node{n}; len(queue) > 0; queue = queue[1:] {
		for _, next := range slices.Concat(queue[0].members, queue[0].children) {
			switch {
			case seen[next]:
			case next.isGroup:
				queue = append(queue, next)
			default:
				hosts = append(hosts, next.id)
			}
			seen[next] = true
		}
	}
	return hosts
}

// resolve builds the Host for n, with its variable layers in Ansible's precedence order.
func (b *builder) resolve(n *node, dirs []varsDir) Host {
	h := Host{Name: n.name, ID: n.id, Pos: n.pos, bare: n.named.Address}
	if b.found.IsAnsible {
		h.MergedBy = b.found.options.Config.Merge.Pos.File
	}
	groups := n.listAbove(nil)
	slices.SortFunc(groups, func(x, y *node) int { return cmp.Compare(x.rank, y.rank) })
	for _, g := range groups {
		h.Groups, h.Login, h.Layers = append(h.Groups, g.name), g.login.over(h.Login), g.appendLayers(h.Layers)
	}
	for _, some := range [][]*node{groups[:1], groups[1:]} { // every group_vars/all comes before the other groups' files
		for _, dir := range dirs {
			for _, g := range some {
				h.Layers = append(h.Layers, dir.groups.find(g.name)...)
			}
		}
	}
	named := n.named
	named.Address = cmp.Or(h.Address, named.Address)
	h.Login, h.Layers = n.login.over(named).over(h.Login), n.appendLayers(append(h.Layers, n.namedLayer(b.found.IsAnsible)...))
	for _, dir := range dirs {
		h.Layers = append(h.Layers, dir.hosts.find(n.named.Address)...)
	}
	return h
}

func (n *node) appendLayers(layers []*Layer) []*Layer {
	if n.vars != nil {
		layers = append(layers, n.vars)
	}
	return append(layers, n.values...)
}

// listAbove appends all ancestor groups of n to groups.
func (n *node) listAbove(groups []*node) []*node {
	for _, parent := range n.parents {
		if !slices.Contains(groups, parent) {
			groups = parent.listAbove(append(groups, parent))
		}
	}
	return groups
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

// namedLayer exposes the user and port in a host's name as ansible_user and ansible_port, as Ansible does.
func (n *node) namedLayer(isAnsible bool) []*Layer {
	if !isAnsible || n.named.User+n.named.Port == "" {
		return nil
	}
	l := &Layer{Path: n.pos.File, IsAnsible: true}
	if n.named.User != "" {
		l.variables = append(l.variables, newVariable(n.pos, "ansible_user", quoted(n.named.User)))
	}
	if n.named.Port != "" {
		l.variables = append(l.variables, newVariable(n.pos, "ansible_port", word(n.named.Port)))
	}
	return []*Layer{l}
}
