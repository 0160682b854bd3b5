package undo

import (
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
		if r.IgnoreFailure || r.OnRequest || r.Off != nil {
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
// dependents, the ids in others, and the dependencies of all these.
func (h *Hold) Select(whole *model.Manifest, others ...string) *model.Manifest {
	ids := append(listDownstream(whole, h.HasChange), others...)
	if len(ids) == 0 {
		return &model.Manifest{}
	}
	return model.Selection{Only: ids}.Select(whole)
}
