package resolve

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// addGenerated makes a resource that sets only the attributes of a generated file wait for the fact that
// generates it: the resource would create an empty file. The fact waits for what the resource requires.
func addGenerated(in entry.Entries) {
	var facts map[string]int // by the path of the file
	links := newDeclaredLinks(in)
	for _, c := range in.Claims {
		if in.Resources[c.Resource].Type == model.FactType {
			facts = entry.Put(facts, links.follow(c.Path), c.Resource)
		}
	}
	if facts == nil {
		return
	}
	var inherited, own [][2]int
	for _, p := range in.Occupied {
		n, isGenerated := facts[links.follow(p.Path)]
		if !isGenerated || p.Resets {
			continue
		}
		fact := &in.Resources[n]
		fact.Upstream = slices.DeleteFunc(fact.Upstream, func(e model.Edge) bool { return e.On == p.Resource })
		for _, e := range in.Resources[p.Resource].Upstream {
			if e.On != n {
				inherited = append(inherited, [2]int{n, e.On})
			}
		}
		own = append(own, [2]int{p.Resource, n})
	}
	joinImplied(in.Resources, own, model.ByObject)
	joinImplied(in.Resources, inherited, model.ByObject)
}
