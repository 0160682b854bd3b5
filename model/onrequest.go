package model

import (
	"slices"

	"github.com/settle-cm/settle/model/graph"
)

// awaitsRequest reports whether r is off only because it has `on_request`. Selection.Select turns a requested command on.
func (r *Resource) awaitsRequest() bool {
	return r.OnRequest && r.OffCause().Property == "on_request"
}

// IsDisabled reports whether r is off in every selection, because a condition is false.
func (r *Resource) IsDisabled() bool { return r.Off != nil && !r.awaitsRequest() }

// names reports whether Only has the id or the alias of r.
func (s Selection) names(r *Resource) bool {
	return s.only[r.ID()] || r.Alias != "" && s.only[r.AliasID()]
}

// markRequested marks the commands with `on_request` that Only names, and those that they require.
func (s Selection) markRequested(m *Manifest) []bool {
	requested := make([]bool, len(m.Resources))
	for _, n := range slices.Backward(m.Order) {
		r := &m.Resources[n]
		requested[n] = r.OnRequest && (requested[n] || s.names(r))
		if !requested[n] {
			continue
		}
		for _, e := range r.Upstream {
			if e.By <= ByNotify { // an implicit dependency requests nothing
				requested[e.On] = true
			}
		}
	}
	return requested
}

// enableRequests turns on the commands with `on_request`, in a selection that has only the requested ones.
func (m *Manifest) enableRequests() {
	for n := range m.Resources {
		if r := &m.Resources[n]; r.awaitsRequest() {
			r.Off = nil
		}
	}
}

// orderRequests makes the resources in Precedes depend on their command, in a selection that has only the requested commands.
// It then orders the dependencies of each recipe.
func (m *Manifest) orderRequests() {
	m.addPrecedes()
	if order := m.OrderRecipes(); order != nil {
		m.Order = order
	}
}

func (m *Manifest) addPrecedes() {
	edges := map[string][]Edge{} // by the id of the dependent
	for n := range m.Resources {
		for _, id := range m.Resources[n].Precedes {
			edges[id] = append(edges[id], Edge{On: n, By: ByBefore})
		}
	}
	if len(edges) == 0 {
		return
	}
	for n := range m.Resources {
		r := &m.Resources[n]
		r.Upstream = append(r.Upstream, edges[r.ID()]...)
	}
	m.sortAgain()
}

// sortAgain corrects Order after edges were added. Among the resources that could be next, the previous Order decides.
func (m *Manifest) sortAgain() {
	position := make([]int, len(m.Resources))
	for at, n := range m.Order {
		position[n] = at
	}
	upstream := make([][]int, len(m.Order)) // by position
	for at, n := range m.Order {
		for _, e := range m.Resources[n].Upstream {
			upstream[at] = append(upstream[at], position[e.On])
		}
	}
	order, _ := graph.Order(upstream) // the loader has refused cycles
	for i, at := range order {
		order[i] = m.Order[at]
	}
	m.Order = order
}
