package decode

import (
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// addScheduling records `on_request`, `steps` and `closes` of command n for package resolve, and refuses the properties that
// contradict them.
func (d *decoder) addScheduling(body *model.Body, n int) {
	refuse := func(property, message, suggestion string) {
		d.refuse(entry.Subject{ID: d.out.IDs[n], Property: property}, body.Values[property].Pos, nil, message, suggestion)
	}
	d.out.Resources[n].OnRequest = body.Bool("on_request")
	if body.Has("steps") || slices.Contains(body.Unknown, "steps") {
		d.addSteps(body, n)
	}
	if d.out.Resources[n].OnRequest && body.Bool("refreshonly") {
		refuse("refreshonly", "a command with on_request cannot be refreshed, so it would never run", "drop one of them")
	}
	if !body.Has(entry.Closes) {
		if name := findInEffect(body, "inputs", "refreshonly", "undo"); name != "" {
			d.out.NotForOpeners = entry.Put(d.out.NotForOpeners, n, entry.PropertyAt{Name: name, Pos: body.Values[name].Pos})
		}
		return
	}
	switch name := findInEffect(body, "inputs", "creates", "refreshonly", "on_request", "undo"); {
	case name == "undo":
		refuse(name, "an undo does not take back a command with closes", "write undo: skip, or leave it out")
	case name != "":
		refuse(name, "a command with closes runs whenever its opener has run", "drop "+name)
	}
	refs := body.Each(entry.Closes)
	if len(refs) != 1 {
		refuse(entry.Closes, "it has to name exactly one command", "give each opener a closer of its own")
		return
	}
	d.addReferences(body, n, model.ByRequire, entry.Closes)
	d.out.Closers = append(d.out.Closers, entry.Link{From: n, Text: refs[0].Text, Pos: refs[0].Pos})
}

// addSteps marks command n as a group with `steps`, and adds each item as a dependency, so that package resolve finds unknown
// names and cycles.
func (d *decoder) addSteps(body *model.Body, n int) {
	r := &d.out.Resources[n]
	r.OnRequest, r.Exec.IsGroup, r.Exec.Steps = true, true, []model.Step{}
	for _, item := range body.Each("steps") {
		r.Exec.Steps = append(r.Exec.Steps, model.Step{Text: item.Text})
		name := entry.Reference{Text: "exec#" + strings.TrimPrefix(item.Text, "exec#"), Line: int32(item.Line), Column: int32(item.Column)}
		step := entry.References{From: n, File: item.File, IsStep: true, Items: []entry.Reference{name}}
		d.out.Links[model.ByRequire] = append(d.out.Links[model.ByRequire], step)
	}
}

// findInEffect returns the first of the properties that the command has, or "". It ignores false, `undo: skip`, and the
// `undo` of a role instance, which has the position of the command itself.
func findInEffect(body *model.Body, names ...string) string {
	for _, name := range names {
		v, has := body.Values[name]
		switch name {
		case "refreshonly", "on_request":
			has = v.Bool
		case "undo":
			has = has && v.Text != "skip" && v.Pos != body.Pos
		}
		if has {
			return name
		}
	}
	return ""
}

// completeUnevaluated is model.CompleteRef for a reference that still has its expressions. A leading expression may
// give the type.
func completeUnevaluated(reference string) string {
	if strings.HasPrefix(reference, "${") {
		return reference
	}
	return model.CompleteRef(reference)
}

// addOmittedReferences adds references, or lists of references, to Entries.OmittedReferences. A node may be nil.
func (d *decoder) addOmittedReferences(nodes ...*yaml.Node) {
	for _, n := range nodes {
		switch {
		case n == nil:
		case n.Kind == yaml.SequenceNode:
			d.addOmittedReferences(n.Content...)
		case d.sink.Budget.Spend(budget.Steps, 1):
			pattern := value.AsPattern(completeUnevaluated(n.Value))
			d.out.OmittedReferences = entry.Put(d.out.OmittedReferences, pattern, true)
		}
	}
}
