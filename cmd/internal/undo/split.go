package undo

import (
	"maps"
	"slices"
)

// One rollback can hold several deployments. Each held resource on which no other held resource depends is a "root", and has a
// release of its own, so that the fix of one deployment does not bring back another.

// listRoots returns the sorted ids of the held resources on which no other held resource depends.
func (h *Hold) listRoots() []string {
	var dependencies []string
	for id := range h.Changes {
		if h.Release.has(id) {
			dependencies = append(dependencies, h.Release.Resources[id].Dependencies...)
		}
	}
	return slices.DeleteFunc(h.ListChanged(), h.Release.selectPart(dependencies...).has)
}

// split returns a hold for each root.
func (h *Hold) split() (parts []*Hold) {
	for _, id := range h.listRoots() {
		parts = append(parts, h.selectPart(id))
	}
	return parts
}

// selectPart returns a copy of h for some roots and their held dependencies, without removals.
func (h *Hold) selectPart(roots ...string) *Hold {
	part := *h
	part.Release = h.Release.selectPart(roots...)
	part.Changes, part.Undone, part.Removals = map[string]string{}, map[string]string{}, nil
	ids := roots
	if part.Release != nil {
		ids = slices.AppendSeq(slices.Clone(roots), maps.Keys(part.Release.Resources))
	}
	for _, id := range ids {
		if h.HasChange(id) {
			part.Changes[id], part.Undone[id] = h.Changes[id], h.Undone[id]
		}
	}
	return &part
}

// selectPart returns the part of r that covers the resources ids and their dependencies. It returns nil if r is nil, or covers
// none of them.
func (r *Release) selectPart(ids ...string) *Release {
	part := &Release{Resources: map[string]fingerprint{}, Inputs: TrackedInputs{}}
	for queue := slices.Clone(ids); len(queue) > 0; queue = queue[1:] {
		id := queue[0]
		if !r.has(id) || part.has(id) {
			continue
		}
		f := r.Resources[id]
		part.Resources[id], queue = f, append(queue, f.Dependencies...)
		for _, key := range f.Patterns {
			part.Inputs[key] = r.Inputs[key]
		}
	}
	if len(part.Resources) == 0 {
		return nil
	}
	return part
}
