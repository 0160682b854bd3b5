package undo

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// listDownstream returns the ids of the resources that match isChosen, and of all their direct and indirect dependents
// except commands with `on_request`.
func listDownstream(whole *model.Manifest, isChosen func(id string) bool) (ids []string) {
	follows := markDownstream(whole, isChosen)
	for _, n := range whole.Order {
		if r := &whole.Resources[n]; follows[n] && (!r.OnRequest || isChosen(r.ID())) {
			ids = append(ids, r.ID())
		}
	}
	return ids
}

// markDownstream reports for each resource whether it matches isChosen, or depends directly or indirectly on a match.
func markDownstream(whole *model.Manifest, isChosen func(id string) bool) []bool {
	follows := make([]bool, len(whole.Resources))
	for _, n := range whole.Order {
		r := &whole.Resources[n]
		follows[n] = isChosen(r.ID()) || slices.ContainsFunc(r.Upstream, func(e model.Edge) bool { return follows[e.On] })
	}
	return follows
}

// OwesRefresh reports whether a held resource owes a refresh that an ordinary apply has to deliver.
func (h *Hold) OwesRefresh(whole *model.Manifest, memory model.Memory) bool {
	for n := range whole.Resources {
		r := &whole.Resources[n]
		if r.IgnoreFailure || r.OnRequest || r.Off != "" {
			continue
		}
		if slices.ContainsFunc(memory.OwedTo(r), func(o model.OwedRefresh) bool { return h.HasChange(o.By) }) {
			return true
		}
	}
	return false
}

// HasFailedDependent reports whether a resource that depends on a held resource has failed without `ignore_failure`.
func (h *Hold) HasFailedDependent(whole *model.Manifest, results []model.Result) bool {
	isDependent := map[string]bool{}
	for n, follows := range markDownstream(whole, h.HasChange) {
		isDependent[whole.Resources[n].ID()] = follows
	}
	return slices.ContainsFunc(results, func(o model.Result) bool {
		return o.Status == model.Failed && !o.Ignored && isDependent[o.ID]
	})
}

// Select returns the part of the manifest to plan in order to decide whether the hold ends: the held resources, their
// dependents, the ids in others, and the dependencies of all these. Such resources are called "connected".
func (h *Hold) Select(whole *model.Manifest, others ...string) *model.Manifest {
	ids := append(listDownstream(whole, h.HasChange), others...)
	if len(ids) == 0 {
		return &model.Manifest{}
	}
	return model.Selection{Only: ids}.Select(whole)
}

// findConnectable returns the ids of all resources that Hold.Select could return if the record were rolled back. Unlike
// Select it takes linear time, because every apply that makes a change calls it.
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

// noteConnected sets h.Cause.Connected, and drops the digests of unconnected resources. h.Cause must not be nil.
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
