package resolve

import (
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// addCollective adds the dependencies for collective objects. Such an object has no name and represents all objects of its
// kind, such as all package repositories.
func addCollective(in entry.Entries, sink *entry.Sink) {
	var objects []model.Object
	providers := map[model.Object][]int{}
	for n, c := range claims(in) {
		if !c.IsCollective() || c.Relation != model.ClaimProvides {
			continue
		}
		if providers[c.Object] == nil {
			objects = append(objects, c.Object)
		}
		providers[c.Object] = append(providers[c.Object], n)
	}
	for _, o := range objects {
		waitForAll(in, o, providers[o], sink)
	}
}

// waitForAll makes each resource that needs o depend on all providers of o. A resource that any provider depends on, even
// indirectly, is exempt: the other providers may need it too, as all repositories need the CA certificates package. So
// these dependencies are added late, and create no cycle.
func waitForAll(in entry.Entries, o model.Object, providers []int, sink *entry.Sink) {
	goesFirst := make([]bool, len(in.Resources))
	for open := append([]int(nil), providers...); len(open) > 0; open = open[1:] {
		for _, e := range in.Resources[open[0]].Upstream {
			if !goesFirst[e.On] {
				goesFirst[e.On], open = true, append(open, e.On)
			}
		}
	}
	var edges [][2]int
	for n, c := range claims(in) {
		if c.Object != o || c.Relation != model.ClaimNeeds || goesFirst[n] {
			continue
		}
		for _, provider := range providers {
			edges = append(edges, [2]int{n, provider})
		}
		if len(edges) > entry.MaxLinks {
			refuseReads(in, n, sink)
			return
		}
	}
	joinImplied(in.Resources, edges, model.ByObject)
}
