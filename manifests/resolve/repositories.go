package resolve

import (
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// addRepositories makes packages wait for all repositories. A package that one of them depends
// on, over any edges, waits for none: it may be what makes the others readable, such as the
// certificates. So these edges come last, and close no cycle.
func addRepositories(in entry.Entries, sink *entry.Sink) {
	var repositories []int
	for n, c := range claims(in) {
		if c.Object == anyRepository && c.Role == model.RoleProvides {
			repositories = append(repositories, n)
		}
	}
	if len(repositories) == 0 {
		return
	}
	goesFirst := make([]bool, len(in.Resources))
	for open := append([]int(nil), repositories...); len(open) > 0; open = open[1:] {
		for _, e := range in.Resources[open[0]].Upstream {
			if !goesFirst[e.On] {
				goesFirst[e.On], open = true, append(open, e.On)
			}
		}
	}
	var edges [][2]int
	for n, c := range claims(in) {
		if c.Object != anyRepository || c.Role != model.RoleNeeds || goesFirst[n] {
			continue
		}
		for _, repository := range repositories {
			edges = append(edges, [2]int{n, repository})
		}
		if len(edges) > entry.MaxLinks {
			refuseReads(in, n, sink)
			return
		}
	}
	joinImplied(in.Resources, edges, model.ByObject)
}
