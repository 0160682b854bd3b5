package engine

import (
	"slices"
	"sync/atomic"

	"github.com/settle-cm/settle/model"
)

// peer is a resource that can be batched with its neighbours in the run order, like packages in one transaction.
type peer struct {
	resource *model.Resource
	isReady  atomic.Bool              // not blocked, and not yet applied
	list     func() []*model.Resource // becomes Ask.Peers; shared by the whole group
}

// groupPeers finds the groups of resources that can be batched: consecutive resources of one type with no dependencies
// among them. A disabled resource (Resource.Off) does not split a group.
func (w *walk) groupPeers() {
	var group []*peer
	start := 0                         // position in m.Order where the group starts
	place := make([]int, len(w.nodes)) // position in m.Order of each visited resource
	for at, n := range w.m.Order {
		r := &w.m.Resources[n]
		place[n] = at
		waits := slices.ContainsFunc(r.Upstream, func(e model.Edge) bool { return place[e.On] >= start })
		joins := w.nodes[n].joins && r.Off == nil
		if len(group) == 0 || waits || r.Off == nil && (!joins || r.Type != group[0].resource.Type) {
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

// connect gives each member of a group a function that lists the ready members. Workers call that function concurrently, so
// it must not read other walk state.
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

// admit marks a resource as ready for batching once its dependencies have finished, unless it will be skipped.
func (w *walk) admit(n int) {
	if p := w.nodes[n].peer; p != nil {
		_, isBlocked := w.blocked(n)
		p.isReady.Store(!isBlocked)
	}
}

// dismiss excludes a finished resource from batching. In a plan, a resource with a pending change stays included.
func (w *walk) dismiss(n int) {
	if p := w.nodes[n].peer; p != nil && !w.results[n].Pending {
		p.isReady.Store(false)
	}
}

// holdPeers restricts batching when applying a saved plan. A peer is kept only if the plan shows a change for it, and lists
// steps either for both the peer and own, or for neither.
func holdPeers(list func() []*model.Resource, own model.SavedDecision, planned map[string]model.SavedDecision) func() []*model.Resource {
	if list == nil {
		return nil
	}
	return func() []*model.Resource {
		return slices.DeleteFunc(list(), func(r *model.Resource) bool {
			d := planned[r.ID()]
			return !d.Status.IsDue() || (len(d.Steps) > 0) != (len(own.Steps) > 0)
		})
	}
}
