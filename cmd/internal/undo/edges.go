package undo

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// An undo record stores the dependencies of its steps, because a rollback must work without the manifest.

// link adds the direct and indirect dependencies of resource n to e. It ignores removals, whose dependencies only schedule
// them.
func (c *Recorder) link(e *entry, walked *model.Manifest, n int) {
	for open := []int{n}; len(open) > 0; open = open[1:] {
		r := &walked.Resources[open[0]]
		id := r.ID()
		if r.Removal || c.linked[id] {
			continue
		}
		c.linked[id] = true
		for _, edge := range r.Upstream {
			if on := &walked.Resources[edge.On]; !on.Removal {
				e.Edges[id] = append(e.Edges[id], on.ID())
				open = append(open, edge.On)
			}
		}
	}
}

// noteRestarts copies Resource.Restarts (which changes cause a restart) to the refresh items. It reads walked, because only
// that manifest includes the removals.
func noteRestarts(items []*item, walked *model.Manifest) {
	for _, it := range items {
		if !it.isRefresh() {
			continue
		}
		for i := range walked.Resources {
			if r := &walked.Resources[i]; r.Restarts != nil && r.ID() == it.ID {
				it.Restarts = r.Restarts
			}
		}
	}
}

// listFollowers returns the ids of the declared resources that depend on removal n, or nil if n is not a removal.
func listFollowers(walked *model.Manifest, n int) (ids []string) {
	if !walked.Resources[n].Removal {
		return nil
	}
	isOnRemoval := func(e model.Edge) bool { return e.On == n }
	for i := range walked.Resources {
		if r := &walked.Resources[i]; !r.Removal && slices.ContainsFunc(r.Upstream, isOnRemoval) {
			ids = append(ids, r.ID())
		}
	}
	return ids
}
