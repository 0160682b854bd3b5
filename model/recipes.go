package model

import (
	"slices"
	"strings"
)

// A recipe is an entry under the key `tasks`. Users call it a task, but in this code that word also means a task of an
// Ansible role, and a unit of work of the engine.

// CompleteRef returns a reference with its type. A reference without # names an exec.
func CompleteRef(text string) string {
	if text == "" || strings.Contains(text, "#") {
		return text
	}
	return "exec#" + text
}

// OrderRecipes returns m.Order with the dependencies of each recipe in the order of its `require`. It returns nil if
// no enabled recipe has several dependencies.
func (m *Manifest) OrderRecipes() []int {
	listsSeveral := func(r Resource) bool { return r.IsTask() && r.Off == nil && len(r.Upstream) > 1 }
	if len(m.Order) != len(m.Resources) || !slices.ContainsFunc(m.Resources, listsSeveral) {
		return nil
	}
	s := recipeSorter{resources: m.Resources, position: make([]int, len(m.Order)), isSeen: make([]bool, len(m.Order))}
	isNeeded := make([]bool, len(m.Order))
	for at, n := range m.Order {
		s.position[n] = at
		for _, e := range m.Resources[n].Upstream {
			isNeeded[e.On] = isNeeded[e.On] || !m.Resources[n].IsCloser()
		}
	}
	for _, n := range m.Order {
		if !isNeeded[n] && !m.Resources[n].IsCloser() {
			s.add(n)
		}
	}
	for _, n := range m.Order { // the closers
		s.add(n)
	}
	return s.order
}

// recipeSorter builds the result of OrderRecipes. position and isSeen are by index of the resource.
type recipeSorter struct {
	resources []Resource
	position  []int // in the previous order
	isSeen    []bool
	order     []int
}

// add appends resource n after its dependencies. If n is not a recipe, its dependencies keep the previous order.
func (s *recipeSorter) add(n int) {
	if s.isSeen[n] {
		return
	}
	s.isSeen[n] = true
	if s.resources[n].IsTask() {
		for _, e := range s.resources[n].Upstream {
			s.add(e.On)
		}
		s.order = append(s.order, n)
		return
	}
	for _, needed := range s.listUpToRecipes(n) {
		if s.resources[needed].IsTask() {
			s.add(needed)
		} else {
			s.order = append(s.order, needed)
		}
	}
}

// listUpToRecipes returns n and its unseen dependencies in the previous order. It lists a recipe without the recipe's
// own dependencies, and marks all other resources as seen.
func (s *recipeSorter) listUpToRecipes(n int) []int {
	var found []int
	for todo := []int{n}; len(todo) > 0; todo = todo[1:] {
		found = append(found, todo[0])
		for _, e := range s.resources[todo[0]].Upstream {
			if s.resources[e.On].IsTask() {
				found = append(found, e.On)
			} else if !s.isSeen[e.On] {
				s.isSeen[e.On], todo = true, append(todo, e.On)
			}
		}
	}
	slices.SortFunc(found, func(a, b int) int { return s.position[a] - s.position[b] })
	return found
}
