package hosts

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model/spelling"
)

// Valid keys in settle's own inventory format.
var (
	topKeys   = []string{"hosts", "groups", "vars", "vars_from", "user", "port", "sudo", "next_login"}
	groupKeys = []string{"hosts", "children", "vars", "vars_from", "user", "port", "sudo", "next_login"}
	hostKeys  = []string{"address", "vars", "vars_from", "user", "port", "sudo", "next_login"}
)

// yamlReader reads YAML inventories in settle's or Ansible's format.
type yamlReader struct {
	*builder
	file *parse.File
}

// readOwn reads an inventory in settle's format. The top level describes the group "all".
func (r yamlReader) readOwn(root *yaml.Node) error {
	if err := r.readEntry(root, r.group(r.file.Pos(root), groupAll), topKeys); err != nil {
		return err
	}
	return r.checkDefined("is not defined", "add it under groups")
}

// readEntry reads the settings of a host or group.
func (r yamlReader) readEntry(n *yaml.Node, into *node, keys []string) error {
	if err := r.checkKeys(n, keys); err != nil {
		return err
	}
	for key, under := range parse.Pairs(n) {
		var err error
		switch key.Value {
		case "hosts":
			err = r.readHosts(under, into)
		case "groups":
			err = r.readGroups(under)
		case "children":
			err = r.readChildren(under, into)
		case "vars":
			if err = r.wantMap(under, "write NAME: VALUE"); err == nil && len(under.Content) > 0 {
				into.values = append(into.values, &Layer{Path: r.file.Path, variables: listPairs(r.file, under)})
			}
		case "vars_from":
			err = r.readFiles(under, into)
		default:
			err = into.login.set(r.file.Pos(under), key.Value, under.Value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// wantMap returns an error unless n is a map or null.
func (r yamlReader) wantMap(n *yaml.Node, suggestion string) error {
	if n.Kind == yaml.MappingNode || parse.IsNull(n) {
		return nil
	}
	got := "a string" // do not print the value: it may be NAME=SECRET
	if n.Kind != yaml.ScalarNode {
		got = parse.Describe(n)
	}
	return refuse(r.file.Pos(n), "want a map, got "+got, suggestion)
}

func (r yamlReader) checkKeys(n *yaml.Node, keys []string) error {
	known := "the keys here are " + strings.Join(keys, ", ")
	belongs := "values go under vars; "
	if slices.Contains(keys, "groups") {
		belongs = "groups go under groups, and values under vars; "
	}
	for key := range parse.Pairs(n) {
		if !slices.Contains(keys, key.Value) {
			meant := spelling.Suggest(strings.Replace(strings.TrimPrefix(key.Value, "ansible_"), "values", "vars", 1), keys)
			return refuse(r.file.Pos(key), "unknown key "+parse.Quote(key.Value), cmp.Or(entry.DidYouMean(meant), belongs+known))
		}
	}
	return r.wantMap(n, known)
}

func (r yamlReader) readGroups(n *yaml.Node) error {
	for key, under := range parse.Pairs(n) {
		group := r.define(r.file.Pos(key), key.Value)
		var err error
		if under.Kind == yaml.MappingNode {
			err = r.readEntry(under, group, groupKeys)
		} else {
			err = r.readHosts(under, group)
		}
		if err != nil {
			return err
		}
	}
	return r.wantMap(n, "write GROUP: [HOST, HOST]")
}

// readChildren reads `children`: a group name or a list of names.
func (r yamlReader) readChildren(n *yaml.Node, parent *node) error {
	items := []*yaml.Node{n}
	if n.Kind == yaml.SequenceNode {
		items = n.Content
	}
	for _, item := range items {
		if item = parse.Target(item); item.Kind != yaml.ScalarNode || parse.IsNull(item) {
			return refuse(r.file.Pos(item), "want the name of a group, got "+parse.Describe(item), "write children: [GROUP, GROUP]")
		}
		r.group(r.file.Pos(item), item.Value).join(parent)
	}
	return nil
}

// readHosts reads `hosts`: a name, a map from names to settings, or a list of either.
func (r yamlReader) readHosts(n *yaml.Node, group *node) error {
	switch n = parse.Target(n); {
	case parse.IsNull(n):
	case n.Kind == yaml.ScalarNode:
		_, err := r.addHosts(r.file.Pos(n), n.Value, group)
		return err
	case n.Kind == yaml.SequenceNode:
		for _, item := range n.Content {
			if err := r.readHosts(item, group); err != nil {
				return err
			}
		}
	}
	for key, under := range parse.Pairs(n) {
		added, err := r.addHosts(r.file.Pos(key), key.Value, group)
		for i := 0; err == nil && i < len(added); i++ {
			if r.isAnsible {
				err = r.readAnsibleVars(under, added[i])
			} else {
				err = r.readEntry(under, added[i], hostKeys)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readFiles reads `vars_from`: a path or a list of paths, relative to the inventory file.
func (r yamlReader) readFiles(n *yaml.Node, into *node) error {
	items := []*yaml.Node{n}
	if n.Kind == yaml.SequenceNode {
		items = n.Content
	}
	for _, item := range items {
		if item = parse.Target(item); item.Kind != yaml.ScalarNode || parse.IsNull(item) {
			return refuse(r.file.Pos(item), "want the name of a file, got "+parse.Describe(item), "")
		}
		path := item.Value
		if !filepath.IsAbs(path) {
			path = filepath.Join(filepath.Dir(r.file.Path), path)
		}
		read := PreferAge(path)
		into.values = append(into.values, &Layer{Path: read, IsFile: true})
		for _, file := range []string{path, read} {
			if !slices.Contains(r.found.Files, file) {
				r.found.Files = append(r.found.Files, file)
			}
		}
	}
	return nil
}

// readAnsibleGroups reads a map of groups: the top of an inventory, or the children of a group.
func (r yamlReader) readAnsibleGroups(n *yaml.Node, parent *node) error {
	for key, under := range parse.Pairs(n) {
		group := r.define(r.file.Pos(key), key.Value)
		group.join(parent)
		if err := r.readAnsibleGroup(under, group); err != nil {
			return err
		}
	}
	return r.wantMap(n, "write each group as a key")
}

func (r yamlReader) readAnsibleGroup(n *yaml.Node, group *node) error {
	err := r.checkKeys(n, []string{"hosts", "children", "vars"})
	for key, under := range parse.Pairs(n) {
		switch {
		case err != nil:
		case key.Value == "hosts":
			err = r.readHosts(under, group)
		case key.Value == "children":
			err = r.readAnsibleGroups(under, group)
		default:
			err = r.readAnsibleVars(under, group)
		}
	}
	return err
}

func (r yamlReader) readAnsibleVars(n *yaml.Node, into *node) error {
	for _, v := range listPairs(r.file, n) {
		if err := into.set(v); err != nil {
			return err
		}
	}
	return r.wantMap(n, "write NAME: VALUE")
}
