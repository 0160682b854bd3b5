package lower

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// Flatten returns the resolved resources in a form that can be rendered as a standalone manifest, with the dependencies
// from instances written as explicit references. An instance of a script type stays an instance, and its private resources
// are omitted because loading recreates them.
func Flatten(in *entry.Entries) []model.Body {
	flattenPins(in)
	if !in.IsLowered {
		return in.Bodies
	}
	index, wished := map[string]int{}, map[entry.Wish]bool{}
	for n, id := range in.IDs {
		index[id] = n
	}
	for _, w := range in.Wishes {
		wished[w] = true
	}
	var bodies []model.Body
	for _, body := range in.Bodies {
		n := index[body.Ref.String()]
		r := &in.Resources[n]
		if slices.ContainsFunc(r.Origin.Instances, func(id string) bool {
			_, runs := index[id]
			return runs && strings.HasPrefix(r.Name, id+"/")
		}) {
			continue
		}
		for _, property := range append(entry.LinkProperties[:], entry.RestartOn) {
			delete(body.Values, property)
		}
		if r.Pair != nil { // the `undo: false` of an instance is not valid on these commands
			delete(body.Values, "undo")
		}
		writeEdges(in, n, wished, body.Values)
		bodies = append(bodies, body)
	}
	return bodies
}

// writeEdges adds the dependencies of resource n to its properties, as explicit references.
func writeEdges(in *entry.Entries, n int, wished map[entry.Wish]bool, values map[string]model.Value) {
	r := &in.Resources[n]
	for _, e := range r.Upstream {
		property := "require"
		switch id := in.IDs[e.On]; {
		case r.Steps() != nil: // the items stay under `steps`
			continue
		case e.By > model.ByNotify && !wished[entry.Wish{From: n, Edge: e}]:
			continue
		case e.Refresh && r.Restarts[id]:
			property = entry.RestartOn
		case e.Refresh:
			property = "subscribe"
		}
		values[property] = model.Value{Shape: model.List, Items: append(values[property].Items, model.Value{Text: in.IDs[e.On]})}
	}
	for _, id := range r.Precedes {
		values["before"] = model.Value{Shape: model.List, Items: append(values["before"].Items, model.Value{Text: id})}
	}
}

// flattenPins rewrites each command's `pins` as a list of resource ids, omitting resources that are not rendered.
func flattenPins(in *entry.Entries) {
	if len(in.Pins) == 0 {
		return
	}
	bodies := make(map[string]*model.Body, len(in.Bodies))
	for i := range in.Bodies {
		bodies[in.Bodies[i].Ref.String()] = &in.Bodies[i]
	}
	for _, p := range in.Pins {
		command := bodies[in.IDs[p.From]]
		if command == nil {
			continue
		}
		pins := model.Value{Shape: model.List, Default: command.Values[entry.Pins].Default}
		for _, id := range in.Resources[p.From].Undo.Pins {
			if bodies[id] != nil {
				pins.Items = append(pins.Items, model.Value{Text: id, Quoted: true})
			}
		}
		delete(command.Values, entry.Pins)
		if len(pins.Items) > 0 {
			command.Values[entry.Pins] = pins
		}
	}
}
