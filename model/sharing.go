package model

import "slices"

// Sharing describes a resource that is declared in several places, whose instances require different
// resources. The resource runs after all of them, but needs only those of one declaration.
type Sharing struct {
	Ways     [][]string          // for each declaration, the ids of the instances that lead to it
	Requires map[string][]string // the ids of the resources that an instance requires, by the id of the instance
	Own      []string            // the ids of the resources and instances that the resource itself, or an item of its lists, requires
	// Sure has the declarations that only a failure can keep from running, each with the ids of the resources that
	// it would wait for if nothing were shared. No other declaration lifts a requirement.
	Sure [][]string
}

// ListNeeded returns those upstream resources of resource n that are lacking, and that it cannot do without, in the
// order of its edges. A shared resource does without the requirement of an instance, and without the resources of that
// instance, if another declaration lacks no requirement. It never does so for the instances in chosen.
func (m *Manifest) ListNeeded(n int, isLacking func(on int) bool, chosen []string) (needed []int) {
	r := &m.Resources[n]
	var edges []Edge
	for _, e := range r.Upstream {
		if isLacking(e.On) {
			edges = append(edges, e)
		}
	}
	isSpared := func(*Resource) bool { return false }
	if r.Sharing != nil && len(edges) > 0 {
		lacking := map[string]bool{}
		for _, e := range r.Upstream {
			lacking[m.Resources[e.On].ID()] = isLacking(e.On)
		}
		isSpared = r.Sharing.spare(lacking, m.listFulfilled(n, isLacking), chosen)
	}
	for _, e := range edges {
		if e.By > ByNotify || !isSpared(&m.Resources[e.On]) { // an implied edge says what the resource itself needs
			needed = append(needed, e.On)
		}
	}
	return needed
}

// listFulfilled returns the ids of the resources that are not lacking, and are upstream of resource n directly or through such resources.
func (m *Manifest) listFulfilled(n int, isLacking func(on int) bool) map[string]bool {
	ids, seen := map[string]bool{}, map[int]bool{}
	for open := []int{n}; len(open) > 0; open = open[1:] {
		for _, e := range m.Resources[open[0]].Upstream {
			if !seen[e.On] && !isLacking(e.On) {
				seen[e.On], ids[m.Resources[e.On].ID()], open = true, true, append(open, e.On)
			}
		}
	}
	return ids
}

// withoutSparing returns the sharing for a partial run, in which the other declarations may not be selected. s may be nil.
func (s *Sharing) withoutSparing() *Sharing {
	if s == nil {
		return nil
	}
	strict := *s
	strict.Sure = nil
	return &strict
}

// spare returns a function that reports whether the resource can do without an upstream one. lacking has the ids of them all.
func (s *Sharing) spare(lacking, fulfilled map[string]bool, chosen []string) func(*Resource) bool {
	held := map[string]bool{} // instances
	for _, way := range s.Ways {
		for _, id := range way {
			held[id] = !slices.Contains(chosen, id) && slices.ContainsFunc(s.Requires[id], func(on string) bool { return lacking[on] })
		}
	}
	isHeld := func(way []string) bool { return slices.ContainsFunc(way, func(id string) bool { return held[id] }) }
	isOpen := func(way []string) bool { return !isHeld(way) }
	// A resource that is not upstream runs later, and may still be skipped.
	mayFail := func(on string) bool { return !fulfilled[on] }
	hasOpenWay := slices.ContainsFunc(s.Sure, func(awaited []string) bool { return !slices.ContainsFunc(awaited, mayFail) })
	spared := map[string]bool{} // requirements
	for _, ofHeld := range []bool{true, false} {
		for id := range held {
			for i := 0; held[id] == ofHeld && i < len(s.Requires[id]); i++ {
				spared[s.Requires[id][i]] = ofHeld
			}
		}
	}
	return func(on *Resource) bool {
		isOfHeld := isHeld(on.Instances) && (on.Sharing == nil || !slices.ContainsFunc(on.Sharing.Ways, isOpen))
		return hasOpenWay && (spared[on.ID()] || isOfHeld) && !slices.Contains(s.Own, on.ID()) && !haveCommon(s.Own, on.Instances)
	}
}
