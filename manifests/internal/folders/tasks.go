package folders

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/jinja"
	"github.com/settle-cm/settle/manifests/outline"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// readTasks reads the keys that go with expressions: jinja.
func (r reader) readTasks() {
	f := r.folder
	if r.values["expressions"].Text != "jinja" {
		for _, key := range []string{"directory", "play", "handlers"} {
			if n := parse.Lookup(f.File.Root, key); n != nil {
				r.refuse(key, n, key+" is for a type whose resources are written like the tasks of Ansible", "add expressions: jinja, or drop "+key)
			}
		}
		return
	}
	if r.Edition != 0 && !model.RolesSeePlay.In(r.Edition) {
		r.refuse("expressions", parse.Lookup(f.File.Root, "expressions"), "Jinja in a type needs edition 3", "write edition: 3 in the manifest")
	}
	f.File.IsJinja, f.IsPlay = true, r.values["play"].Bool
	r.readDirectory()
	f.facts = &yaml.Node{Kind: yaml.MappingNode}
	f.Entries, f.Handlers = r.readEntries(f.Entries), r.readEntries(parse.Lookup(f.File.Root, "handlers"))
}

// readDirectory makes the role's directory the one that the paths of the type start at.
func (r reader) readDirectory() {
	f := r.folder
	dir, isGiven := r.values["directory"]
	switch {
	case !isGiven:
		return
	case filepath.IsAbs(dir.Text):
		r.shape("directory").Refuse(dir.Pos, "the directory is absolute, so a host would not get it", "write the way to it from the folder of the type")
		return
	}
	f.Dir, f.File.Base = filepath.Join(f.Dir, dir.Text), f.File.Show(dir.Text)
	if f.IsPlay || r.ListProject == nil { // the directory of a play is all of the project
		return
	}
	if files, err := r.list(f.Dir); err != nil || len(files) == 0 {
		r.shape("directory").Refuse(dir.Pos, f.File.Base+" is missing or empty", "put the role there, or correct the path")
	}
}

// readEntries returns entries, which may be nil, with a name for each flush_handlers. It notes their facts.
func (r reader) readEntries(entries *yaml.Node) *yaml.Node {
	if entries == nil || entries.Kind != yaml.SequenceNode {
		return entries
	}
	read := *entries
	read.Content = nil
	for _, n := range r.openSections(entries) {
		alone := &yaml.Node{Kind: yaml.SequenceNode, Content: []*yaml.Node{n}}
		switch n = parse.Target(n); {
		case n.Value == schema.Flush:
			name := &yaml.Node{Kind: yaml.ScalarNode, Value: fmt.Sprint("line ", n.Line), Line: n.Line, Column: n.Column}
			n = &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{n, {Kind: yaml.SequenceNode, Content: []*yaml.Node{name}}}}
		case parse.Lookup(n, model.FactType) != nil:
			walk(r.folder.File, alone, r.noteFact)
		case parse.Lookup(n, schema.Decision) != nil && r.RefusesDecisions:
			walk(r.folder.File, alone, r.refuseDecision)
		}
		read.Content = append(read.Content, n)
	}
	return &read
}

// walk visits the items of entries, which may be nil. Each instance reports the mistakes in their form.
func walk(f *parse.File, entries *yaml.Node, visit func(outline.Item)) {
	exec := model.Type{Name: "exec"} // of the types, only their names matter here
	types := schema.NewTypes([]model.Type{exec}).WithTasks(schema.NewFactVocabulary(nil))
	outline.Walk(outline.Section{File: f, Entries: entries}, types, entry.NewSink(""), func(item outline.Item) {
		if item.Kind == outline.Resource {
			visit(item)
		}
	})
}

func (r reader) noteFact(item outline.Item) {
	switch {
	case item.Properties == nil:
	case parse.Lookup(r.folder.facts, item.Name.Value) != nil:
		r.refuse("resources", item.Name, "two facts are called "+item.Name.Value, "give each its own name")
	case parse.Lookup(item.Properties, "for_each") != nil:
		r.refuse("resources", item.Name, "a fact has no for_each", "let its command print a list, or give the resource that reads it a guard")
	default:
		r.folder.facts.Content = append(r.folder.facts.Content, item.Name, item.Properties)
	}
}

func (r reader) refuseDecision(item outline.Item) {
	message := ""
	if n := parse.Lookup(item.Properties, "message"); n != nil {
		message = n.Value
	}
	r.decisions = append(r.decisions, DescribeDecision(r.folder.File.Pos(item.Name), item.Name.Value, message))
}

// ListDecisions returns a problem for each open decision in the types that were read. It needs RefusesDecisions.
func (c *Catalog) ListDecisions() model.Problems { return slices.Clip(c.decisions) }

// DescribeDecision returns the problem of an open decision.
func DescribeDecision(pos model.Pos, name, message string) model.Problem {
	return entry.Subject{ID: model.Ref{Type: schema.Decision, Name: name}.String()}.Problem(pos, message, "")
}

// HasHandler reports whether a handler of the type has a name, or listens to it. A name with Jinja stands for all that begin like it.
func (f *Folder) HasHandler(name string) (has bool) {
	isName := func(n *yaml.Node) bool {
		start, _, _ := strings.Cut(n.Value, "{")
		return n.Value == name || jinja.IsTemplate(n.Value) && strings.HasPrefix(name, start)
	}
	walk(f.File, f.Handlers, func(item outline.Item) {
		topics := parse.Lookup(item.Properties, "listen")
		has = has || isName(item.Name) || topics != nil && slices.ContainsFunc(listNodes(topics), isName)
	})
	return has
}
