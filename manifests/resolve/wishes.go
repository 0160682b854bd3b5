package resolve

import (
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/graph"
)

// addWishes adds optional dependencies (wishes), skipping each that would create a cycle.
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

// search tests reachability within a strongly connected component of the dependency graph.
type search struct {
	resources []model.Resource
	component []int
	seen      []int // per resource: the number of the last search that visited it
	round     int
	steps     int // edges followed by the last search
}

// reaches reports whether from depends on to, directly or indirectly. Both are in the same component.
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
