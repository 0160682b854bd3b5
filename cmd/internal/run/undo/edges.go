package undo

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// A record has the edges of its steps, because an undo needs no manifest.

// link adds the edges upstream of a resource. Those of a removal only say when it runs.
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

// noteRestarts tells the refreshes among some items which publishers restart. Only the walked manifest
// knows that of a removal.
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

// listFollowers returns step.Followers.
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
