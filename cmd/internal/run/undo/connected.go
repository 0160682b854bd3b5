package undo

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// listDownstream returns the ids of the chosen resources, and of all resources that depend on them.
func listDownstream(whole *model.Manifest, isChosen func(id string) bool) (ids []string) {
	follows := make([]bool, len(whole.Resources))
	for _, n := range whole.Order {
		r := &whole.Resources[n]
		follows[n] = isChosen(r.ID()) || slices.ContainsFunc(r.Upstream, func(e model.Edge) bool { return follows[e.On] })
		if follows[n] {
			ids = append(ids, r.ID())
		}
	}
	return ids
}

// Select returns the part of a manifest whose plan shows whether the hold ends: the held resources,
// the resources that depend on them, the given others, and the dependencies of all of these.
func (h *Hold) Select(whole *model.Manifest, others ...string) *model.Manifest {
	ids := append(listDownstream(whole, h.HasChange), others...)
	if len(ids) == 0 {
		return &model.Manifest{}
	}
	return model.Selection{Only: ids}.Select(whole)
}

// findConnectable returns the ids of all resources that Select can return for a hold of
// the record. Each apply that changes something calls it, so it takes linear time, unlike a selection.
func (r *Record) findConnectable(whole *model.Manifest) map[string]bool {
	changed := map[string]bool{}
	for _, s := range r.listSteps() {
		changed[s.ID] = true
	}
	downstream := map[string]bool{}
	for _, id := range listDownstream(whole, func(id string) bool { return changed[id] }) {
		downstream[id] = true
	}
	ids := map[string]bool{}
	for _, n := range slices.Backward(whole.Order) {
		resource := &whole.Resources[n]
		id := resource.ID()
		isSelected := downstream[id] || slices.ContainsFunc(resource.Instances, func(instance string) bool { return downstream[instance] })
		if !isSelected && !ids[id] {
			continue
		}
		ids[id] = true
		for _, e := range resource.Upstream {
			ids[whole.Resources[e.On].ID()] = true
		}
	}
	return ids
}

// noteConnected stores in a hold with a cause which resources are connected, and drops the digests of the others.
func (h *Hold) noteConnected(whole *model.Manifest) {
	connected := h.Select(whole)
	h.Cause.Connected = nil
	for i := range connected.Resources {
		r := &connected.Resources[i]
		if _, waits := r.Spec.(*model.Waiting); !waits && r.Off == "" {
			h.Cause.Connected = append(h.Cause.Connected, r.ID())
		}
	}
	ids := connected.ListIDs()
	h.Digests.ByID = maps.Clone(h.Digests.ByID)
	maps.DeleteFunc(h.Digests.ByID, func(id string, _ Digest) bool { return !ids[id] && !slices.Contains(h.Cause.Worse, id) })
}
