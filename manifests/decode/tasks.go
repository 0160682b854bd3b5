package decode

import (
	"fmt"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja"
	"github.com/settle-cm/settle/manifests/outline"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// A task is a resource in a type with `expressions: jinja`. As in Ansible, its conditions are evaluated first, and nothing
// else is evaluated if they are false.

// task stores the Ansible-style keys of a task. It is zero for an ordinary resource.
type task struct {
	isTask  bool
	with    *yaml.Node // the `with` map, or nil
	listens []string   // see Declaration.Listens
}

// hasRead reports whether decodeTask has already handled key.
func (t task) hasRead(key string) bool {
	return t.isTask && (key == "with" || key == "when" || key == "for_each" || key == "listen" && t.listens != nil)
}

// selectTypes returns the resource types that a file may use.
func (d *decoder) selectTypes(f file) schema.Types {
	if !f.IsJinja {
		return d.Types
	}
	if d.ofTasks.ByName == nil {
		d.ofTasks = d.Types.WithTasks(schema.NewFactVocabulary(d.decodeFact))
	}
	return d.ofTasks
}

// decodeTask is like decodeAll, for an Ansible-style task.
func (d *decoder) decodeTask(f file, item outline.Item, defs *defaults) {
	d.out.HasHiddenEdges = true // disabled tasks are dropped, and may have notified a handler
	id := model.Ref{Type: item.Type.Name, Name: item.Name.Value}.String()
	frame := eval.Frame{File: f.File, Dir: f.base.Dir, Scope: f.scope, MayBeOff: true, ID: id}
	t, ok := d.readTask(f, frame, item)
	if !ok {
		return
	}
	frame.With = t.with
	f.settings = d.env.AddSettingsOfTask(f.settings, frame, listDecidingNodes(item)...)
	when := parse.Lookup(item.Properties, "when")
	items, unlisted := d.listItemsOfTask(frame, parse.Lookup(item.Properties, "for_each"))
	for _, frame.Item = range items {
		isOff, found := d.env.DecideTask(frame.In("when"), when)
		if isOff || !d.sink.Spend(f.Pos(item.Name), budget.Resources, 1) {
			continue
		}
		r := resource{each: frame.Item, found: found, task: t}
		if unlisted.Missing != nil && found.ListUnreadFacts() == nil { // `when` may have failed only because the loop item is unknown
			r.found = unlisted
		}
		r.deciding = slices.Concat(f.waits, r.found.ListUnreadFacts())
		d.nameTask(frame, item, &r)
		d.decodeResource(f, item, r, defs)
	}
}

// listDecidingNodes returns the YAML nodes that determine which objects a task manages. Each may be nil.
func listDecidingNodes(item outline.Item) []*yaml.Node {
	nodes := []*yaml.Node{item.Name, parse.Lookup(item.Properties, "when"), parse.Lookup(item.Properties, "for_each")}
	for _, name := range item.Type.Identity {
		nodes = append(nodes, parse.Lookup(item.Properties, name))
	}
	return nodes
}

// readTask reads a task's `with` and `listen`. It returns false after reporting an error.
func (d *decoder) readTask(f file, frame eval.Frame, item outline.Item) (task, bool) {
	t := task{isTask: true, with: parse.Lookup(item.Properties, "with")}
	read := func(key string) shape.Reader {
		return shape.Reader{File: f.File, Subject: frame.In(key).Subject, Sink: d.sink}
	}
	switch {
	case t.with != nil && t.with.Kind != yaml.MappingNode:
		_, ok := read("with").RefuseForm(t.with, "a map of values", "write with: {NAME: VALUE}")
		return t, ok
	case parse.Lookup(item.Properties, "keep") != nil && parse.Lookup(item.Properties, "when") != nil:
		read("keep").Refuse(f.Pos(item.Name), "a resource that is off is not evaluated here, so it would keep nothing", "declare the path with keep and without when")
		return t, false
	case !f.hasHandlers:
		return t, true
	case !item.Type.IsCommand() && item.Type.Name != schema.Decision:
		read("").Refuse(f.Pos(item.Name), "a handler is a command", "write an exec, or move the resource under resources")
		return t, false
	}
	t.listens = []string{item.Name.Value}
	n := parse.Lookup(item.Properties, "listen")
	if n == nil {
		return t, true
	}
	topics, ok := read("listen").Read(&model.Property{Kind: model.Lines}, n)
	for _, topic := range topics.Each() {
		t.listens = append(t.listens, topic.Text)
	}
	return t, ok
}

// listItemsOfTask returns the items of the `for_each` node n, or a single nil item if n is nil. If the list cannot be
// evaluated, it returns one unknown item, and the reason in unlisted.
func (d *decoder) listItemsOfTask(frame eval.Frame, n *yaml.Node) (items []*eval.Item, unlisted eval.Found) {
	if n == nil {
		return []*eval.Item{nil}, unlisted
	}
	v, found, ok := d.env.Evaluate(frame.In("for_each"), n)
	list, isList := v.([]any)
	if ok && !isList {
		found.Missing = append(found.Missing, frame.In("for_each").Problem(frame.File.Pos(n), "want a list, got "+value.Describe(v), "for a map, add | dict2items"))
	}
	if !isList && found.Missing != nil {
		return []*eval.Item{{Unknown: true}}, found
	}
	for i, v := range list {
		items = append(items, &eval.Item{Key: i, Value: v})
	}
	return items, unlisted
}

// nameTask evaluates a task's name. In a loop, a name without Jinja gets the item's number appended.
func (d *decoder) nameTask(frame eval.Frame, item outline.Item, r *resource) {
	name, found, ok := d.env.ReadName(frame.In("name"), item.Name, false)
	if r.found.Add(found); !ok {
		name.Value = model.Value{Pos: frame.File.Pos(item.Name), Text: item.Name.Value, Quoted: true}
		name.Text, r.isUnnamed, r.wrong = item.Name.Value, true, entry.Put(r.wrong, "", true)
		if p := item.Type.For(model.ForName); p != nil && parse.Lookup(item.Properties, p.Name) == nil {
			r.wrong[p.Name] = true
		}
	}
	if key, isListed := keyOf(r.each); isListed && (!ok || !jinja.IsTemplate(item.Name.Value)) {
		name.Text += fmt.Sprintf(" (%d)", key+1)
	}
	if r.name = name; r.task.listens != nil && jinja.IsTemplate(item.Name.Value) {
		r.task.listens = append([]string{name.Text}, r.task.listens[1:]...)
	}
}

func keyOf(item *eval.Item) (key int, isListed bool) {
	if item != nil {
		key, isListed = item.Key.(int)
	}
	return key, isListed
}

// completeTask sets `refreshonly` on a handler. It returns false if the task has nothing to do, because its list of objects
// is empty.
func (d *decoder) completeTask(v *schema.Vocabulary, body *model.Body, r *resource) bool {
	if r.task.listens != nil && v.IsCommand() {
		body.Values["refreshonly"] = model.Value{Pos: body.Pos, Text: "true", Bool: true}
	}
	p := v.For(model.ForName)
	if p == nil || r.wrong[p.Name] {
		return true
	}
	objects := body.Values[p.Name]
	return objects.Shape != model.List || len(objects.Items) > 0
}
