package resolve

import (
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/graph"
)

// addWishes adds each wished edge that closes no cycle with the edges so far.
func addWishes(in entry.Entries, wishes []entry.Wish, sink *entry.Sink) {
	if len(wishes) == 0 {
		return
	}
	upstream := listUpstream(in.Resources)
	for _, w := range wishes {
		upstream[w.From] = append(upstream[w.From], w.On)
	}
	component, _ := graph.Components(upstream)
	s := search{resources: in.Resources, component: component, seen: make([]int, len(upstream))}
	for _, w := range wishes {
		r := &in.Resources[w.From]
		if component[w.From] != component[w.On] || sink.Spend(r.Pos, budget.Steps, s.steps/16) && !s.reaches(w.On, w.From) {
			r.Upstream = append(r.Upstream, w.Edge)
		}
	}
}

// search finds ways within the components of a graph.
type search struct {
	resources []model.Resource
	component []int
	seen      []int // by resource: the last round that has reached it
	round     int
	steps     int // of the last round
}

// reaches reports whether one resource waits for another one of its component, over any edges.
func (s *search) reaches(from, to int) bool {
	s.round, s.steps = s.round+1, 0
	for open := []int{from}; len(open) > 0; open = open[1:] {
		for _, e := range s.resources[open[0]].Upstream {
			if s.steps++; e.On == to {
				return true
			}
			if s.seen[e.On] != s.round && s.component[e.On] == s.component[to] {
				s.seen[e.On], open = s.round, append(open, e.On)
			}
		}
	}
	return false
}
