package decode

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/outline"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// If an include is disabled, its resources are kept but skipped, as with `when: false`, so that references to them stay
// valid. But debian.yaml and rhel.yaml may use the same names, so a disabled resource is dropped if an enabled one has its
// name.

// listTaken returns the names and aliases of the resources in enabled files. It returns nil if no file is disabled.
func listTaken(sections []Section, env *eval.Env, opts Options, sink *entry.Sink) map[model.Ref]bool {
	if !slices.ContainsFunc(sections, func(s Section) bool { return s.Off != "" && !s.IsAbsent }) {
		return nil
	}
	d := &decoder{Options: opts, env: env, sink: sink, taken: map[model.Ref]bool{}, namesOnly: true}
	for _, s := range sections {
		if s.Off == "" {
			d.decodeSection(s)
		}
	}
	return d.taken
}

// take marks a resource's name and alias as taken.
func (d *decoder) take(frame eval.Frame, item outline.Item, name string) {
	frame.Ref = &model.Ref{Type: item.Type.Name, Name: name}
	d.taken[*frame.Ref] = true
	if alias := d.readAlias(frame, item); alias.Name != "" {
		d.taken[alias] = true
	}
}

// takeItem marks the name of an enabled item of a loop as taken. listTaken reads no `generates`, so it lacks the items for
// files that do not exist yet.
func (d *decoder) takeItem(f file, each *eval.Item, ref model.Ref) {
	if d.taken == nil || each == nil {
		return
	}
	if f.off == "" && !f.scope.IsClosed() {
		d.taken[ref] = true
	}
}

// readAlias evaluates a resource's `alias`. The result's Name is "" if there is none.
func (d *decoder) readAlias(frame eval.Frame, item outline.Item) model.Ref {
	alias := model.Ref{Type: item.Type.Name}
	if n := parse.Lookup(item.Properties, "alias"); n != nil && !parse.IsNull(n) {
		frame.ID = frame.Ref.String()
		v, _, _ := d.env.Evaluate(frame.In("alias"), n)
		alias.Name, _ = value.Text(v)
	}
	return alias
}

// givesWay reports whether to drop a resource of a disabled file because another resource has its name.
func (d *decoder) givesWay(frame eval.Frame, item outline.Item, name string) bool {
	frame.Ref = &model.Ref{Type: item.Type.Name, Name: name}
	if !d.taken[*frame.Ref] {
		return false
	}
	if alias := d.readAlias(frame, item); alias.Name != "" {
		d.addUnread(alias)
	}
	return true
}

// turnOff sets `when: false` on a resource whose file's include is disabled.
func (d *decoder) turnOff(body *model.Body) {
	alias := model.Ref{Type: body.Type, Name: body.Text("alias")}
	if d.taken[alias] {
		delete(body.Values, "alias")
	}
	d.taken[body.Ref], d.taken[alias] = true, alias.Name != ""
	delete(body.Values, "control")
	body.Values["when"] = model.Value{Pos: body.Pos, Text: "false"}
}
