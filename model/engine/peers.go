package engine

import (
	"slices"
	"sync/atomic"

	"github.com/settle-cm/settle/model"
)

// peer is a resource that may act together with its neighbours in the order of the run.
type peer struct {
	resource *model.Resource
	isReady  atomic.Bool              // nothing keeps it from acting, and it has not acted
	list     func() []*model.Resource // Ask.Peers, the same for all of its group
}

// groupPeers finds the groups of resources that could act together: they are of one type, follow
// each other, and none waits for another. A resource that is off does not part a group.
func (w *walk) groupPeers() {
	var group []*peer
	start := 0                         // of the group, as a place in the order
	place := make([]int, len(w.nodes)) // of each resource that was passed
	for at, n := range w.m.Order {
		r := &w.m.Resources[n]
		place[n] = at
		waits := slices.ContainsFunc(r.Upstream, func(e model.Edge) bool { return place[e.On] >= start })
		joins := w.nodes[n].joins && r.Off == ""
		if len(group) == 0 || waits || r.Off == "" && (!joins || r.Type != group[0].resource.Type) {
			connect(group)
			group, start = nil, at
		}
		if joins {
			w.nodes[n].peer = &peer{resource: r}
			w.nodes[n].peer.isReady.Store(w.nodes[n].waits == 0)
			group = append(group, w.nodes[n].peer)
		}
	}
	connect(group)
}

// connect gives the members of a group the function that lists them. Workers call it, so it
// reads nothing else of the walk.
func connect(group []*peer) {
	if len(group) < 2 {
		return
	}
	list := func() (ready []*model.Resource) {
		for _, p := range group {
			if p.isReady.Load() {
				ready = append(ready, p.resource)
			}
		}
		return ready
	}
	for _, p := range group {
		p.list = list
	}
}

// admit lets a resource whose upstream has ended act with its peers, unless it will be skipped.
func (w *walk) admit(n int) {
	if p := w.nodes[n].peer; p != nil {
		_, isBlocked := w.blocked(n)
		p.isReady.Store(!isBlocked)
	}
}

// dismiss takes a resource that has ended from its peers. In a preview its work is still to come.
func (w *walk) dismiss(n int) {
	if p := w.nodes[n].peer; p != nil && !w.results[n].Pending {
		p.isReady.Store(false)
	}
}

// holdPeers returns the peers that a saved plan lets act under the same terms as the resource
// with this decision: bound to the steps that it showed, or to none.
func holdPeers(list func() []*model.Resource, own model.SavedDecision, planned map[string]model.SavedDecision) func() []*model.Resource {
	if list == nil {
		return nil
	}
	return func() []*model.Resource {
		return slices.DeleteFunc(list(), func(r *model.Resource) bool {
			d := planned[r.ID()]
			return !isDue(d.Status) || (len(d.Steps) > 0) != (len(own.Steps) > 0)
		})
	}
}
