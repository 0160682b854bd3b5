package folders

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// openSections flattens a resource list, replacing each `section` (a group with shared `when` and `tags`) with its entries.
func (r reader) openSections(entries *yaml.Node) (open []*yaml.Node) {
	for _, n := range entries.Content {
		section := parse.Lookup(parse.Target(n), schema.Section)
		if section == nil {
			open = append(open, n)
			continue
		}
		for key := range parse.Pairs(section) {
			if !slices.Contains([]string{"when", "tags", "resources"}, key.Value) {
				r.refuse(schema.Section, key, "a section has no key "+parse.Quote(key.Value), "write when, tags and resources")
			}
		}
		inner := parse.Lookup(section, "resources")
		if inner == nil || inner.Kind != yaml.SequenceNode || len(parse.Target(n).Content) > 2 {
			r.refuse(schema.Section, section, "a section needs a list under resources", "indent when, tags and resources below it")
			continue
		}
		for _, entry := range r.openSections(inner) {
			open = append(open, r.handDown(section, parse.Target(entry)))
		}
	}
	return open
}

// handDown returns a copy of entry in which the section's `when` and `tags` are prepended to each resource's own.
func (r reader) handDown(section, entry *yaml.Node) *yaml.Node {
	if entry.Kind != yaml.MappingNode || len(entry.Content) != 2 { // `flush_handlers`, or an error that is reported per instance
		return entry
	}
	typ, items := entry.Content[0], *parse.Target(entry.Content[1])
	keys := []string{"when", "tags"}
	if typ.Value == model.FactType || typ.Value == schema.Fail || typ.Value == schema.Decision {
		keys = keys[:1]
	}
	if items.Kind != yaml.SequenceNode {
		r.refuse(schema.Section, typ, "in a section, the resources of a type stand in a list", `write "- NAME:" before the properties`)
		return entry
	}
	items.Content = slices.Clone(items.Content)
	for i, item := range items.Content {
		name, properties := splitItem(parse.Target(item))
		if name == nil {
			r.refuse(schema.Section, item, "in a section, each resource begins with its name", `write "- NAME:" before the properties`)
		} else if name.Value != schema.Reserved {
			items.Content[i] = mapAt(item, name, addShared(section, keys, properties))
		}
	}
	return mapAt(entry, typ, &items)
}

// splitItem splits a list item of the form "NAME: {…}", "NAME:" or "NAME" into name and properties. It returns nil for
// other forms.
func splitItem(item *yaml.Node) (name, properties *yaml.Node) {
	switch {
	case item.Kind == yaml.ScalarNode:
		return item, mapAt(item)
	case item.Kind != yaml.MappingNode || len(item.Content) != 2:
		return nil, nil
	case parse.IsNull(item.Content[1]):
		return item.Content[0], mapAt(item)
	case parse.Target(item.Content[1]).Kind == yaml.MappingNode:
		return item.Content[0], parse.Target(item.Content[1])
	}
	return nil, nil
}

// addShared returns a copy of properties with the section's values for keys prepended.
func addShared(section *yaml.Node, keys []string, properties *yaml.Node) *yaml.Node {
	all := mapAt(properties)
	for key, own := range parse.Pairs(properties) {
		if !slices.Contains(keys, key.Value) || parse.Lookup(section, key.Value) == nil {
			all.Content = append(all.Content, key, own)
		}
	}
	for key, shared := range parse.Pairs(section) {
		if !slices.Contains(keys, key.Value) {
			continue
		}
		joined := &yaml.Node{Kind: yaml.SequenceNode, Tag: "!!seq", Line: shared.Line, Column: shared.Column, Content: listNodes(shared)}
		if own := parse.Lookup(properties, key.Value); own != nil {
			joined.Content = slices.Concat(joined.Content, listNodes(own))
		}
		all.Content = append(all.Content, key, joined)
	}
	return all
}

// mapAt returns a YAML map with the source position of at.
func mapAt(at *yaml.Node, content ...*yaml.Node) *yaml.Node {
	return &yaml.Node{Kind: yaml.MappingNode, Tag: "!!map", Line: at.Line, Column: at.Column, Content: content}
}
