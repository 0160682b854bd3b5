package task

import (
	"cmp"

	"github.com/settle-cm/settle/cmd/internal/run/foreground"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// offerTerminal wraps act so that each command which runs alone can read settle's terminal. The commands of a role are written
// to run unattended, and get none.
func (s *Selections) offerTerminal(act engine.Act) engine.Act {
	excluded := map[string]bool{}
	if cmp.Or(s.call.Parallel, s.run.Project.Whole.Parallel) > 1 {
		excluded = findUnordered(s.manifest)
	}
	for n := range s.manifest.Resources {
		if r := &s.manifest.Resources[n]; len(r.Origin.Instances) > 0 {
			excluded[r.ID()] = true
		}
	}
	return foreground.OfferTerminal(act, excluded)
}

// findUnordered returns the ids of the resources that the graph does not order against every other resource.
//
// A resource is ordered after all earlier resources in m.Order if each of them has a direct dependent at or before its
// position. The last loop applies the mirrored test to the later resources.
func findUnordered(m *model.Manifest) map[string]bool {
	count := len(m.Order)
	position, firstDependent, lastDependency := make([]int, len(m.Resources)), make([]int, count), make([]int, count)
	for at, n := range m.Order {
		position[n], firstDependent[at], lastDependency[at] = at, count, -1
		for _, e := range m.Resources[n].Upstream {
			on := position[e.On]
			firstDependent[on], lastDependency[at] = min(firstDependent[on], at), max(lastDependency[at], on)
		}
	}
	unordered := map[string]bool{}
	for at, reach := 0, 0; at < count; at++ {
		unordered[m.Resources[m.Order[at]].ID()] = reach > at
		reach = max(reach, firstDependent[at])
	}
	for at, reach := count-1, count; at >= 0; at-- {
		if reach < at {
			unordered[m.Resources[m.Order[at]].ID()] = true
		}
		reach = min(reach, lastDependency[at])
	}
	return unordered
}
