package resolve

import (
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// addGenerated orders a fact that generates a file before a resource that only sets the file's attributes, which would
// otherwise create an empty file. The fact inherits the resource's dependencies.
func addGenerated(in entry.Entries) {
	var facts map[string]int // resource index of each fact, by file path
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
