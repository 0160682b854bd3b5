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

// The resources of a file whose include is off are skipped, as with a when of their own, so that
// references to them hold. But debian.yaml and rhel.yaml may use the same names: a resource that is
// off gives way to one that is not.

// listTaken returns the names and aliases of the resources in the files that are not off. It
// returns nil when no file is off.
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

// take notes the name and the alias of a resource.
func (d *decoder) take(frame eval.Frame, item outline.Item, name string) {
	frame.Ref = &model.Ref{Type: item.Type.Name, Name: name}
	d.taken[*frame.Ref] = true
	if alias := d.readAlias(frame, item); alias.Name != "" {
		d.taken[alias] = true
	}
}

// readAlias returns the alias of a resource, with an empty name for none.
func (d *decoder) readAlias(frame eval.Frame, item outline.Item) model.Ref {
	alias := model.Ref{Type: item.Type.Name}
	if n := parse.Lookup(item.Properties, "alias"); n != nil && !parse.IsNull(n) {
		frame.ID = frame.Ref.String()
		v, _, _ := d.env.Evaluate(frame.In("alias"), n)
		alias.Name, _ = value.Text(v)
	}
	return alias
}

// givesWay reports whether a resource of a file that is off is left out for another of its name.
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

// turnOff makes a resource one that is skipped because of the include of its file.
func (d *decoder) turnOff(body *model.Body) {
	alias := model.Ref{Type: body.Type, Name: body.Text("alias")}
	if d.taken[alias] {
		delete(body.Values, "alias")
	}
	d.taken[body.Ref], d.taken[alias] = true, alias.Name != ""
	delete(body.Values, "control")
	body.Values["when"] = model.Value{Pos: body.Pos, Text: "false"}
}
