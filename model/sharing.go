package model

import "slices"

// Sharing describes a resource that several role instances declare, where those instances have different dependencies. The
// resource runs after all of these dependencies, but needs only one declaration's dependencies to succeed.
type Sharing struct {
	Ways     [][]string          // for each declaration, the ids of its enclosing role instances
	Requires map[string][]string // the ids of the resources that each role instance requires, by instance id
	Own      []string            // ids that the resource itself, or an item of its list properties, requires
	// Sure has an entry for each unconditional declaration: the ids of the resources that it would depend on if nothing
	// were shared. Only these declarations can make another declaration's dependency optional.
	Sure [][]string
}

// ListNeeded returns the dependencies of resource n that match isLacking and are essential, in the order of Upstream. For a
// shared resource, a role instance's dependencies and resources are not essential if another declaration has all of its own
// dependencies. They are always essential for the instances in chosen.
func (m *Manifest) ListNeeded(n int, isLacking func(on int) bool, chosen []string) (needed []int) {
	r := &m.Resources[n]
	var edges []Edge
	for _, e := range r.Upstream {
		if isLacking(e.On) {
			edges = append(edges, e)
		}
	}
	isSpared := func(*Resource) bool { return false }
	if r.Origin.Sharing != nil && len(edges) > 0 {
		lacking := map[string]bool{}
		for _, e := range r.Upstream {
			lacking[m.Resources[e.On].ID()] = isLacking(e.On)
		}
		isSpared = r.Origin.Sharing.spare(lacking, m.listFulfilled(n, isLacking), chosen)
	}
	for _, e := range edges {
		if e.By > ByNotify || !isSpared(&m.Resources[e.On]) { // an implicit dependency is needed by the resource itself
			needed = append(needed, e.On)
		}
	}
	return needed
}

// listFulfilled returns the ids of the dependencies of resource n, recursively, stopping at any that match isLacking.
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

// withoutSparing returns a copy of s in which every dependency is essential. It is for a filtered run, which may omit the
// other declarations. s may be nil.
func (s *Sharing) withoutSparing() *Sharing {
	if s == nil {
		return nil
	}
	strict := *s
	strict.Sure = nil
	return &strict
}

// spare returns a function that reports whether the shared resource can run without a given dependency. lacking has an
// entry for each direct dependency.
func (s *Sharing) spare(lacking, fulfilled map[string]bool, chosen []string) func(*Resource) bool {
	held := map[string]bool{} // role instances that lack a dependency
	for _, way := range s.Ways {
		for _, id := range way {
			held[id] = !slices.Contains(chosen, id) && slices.ContainsFunc(s.Requires[id], func(on string) bool { return lacking[on] })
		}
	}
	isHeld := func(way []string) bool { return slices.ContainsFunc(way, func(id string) bool { return held[id] }) }
	isOpen := func(way []string) bool { return !isHeld(way) }
	// A resource that is not a dependency runs later, and may still be skipped.
	mayFail := func(on string) bool { return !fulfilled[on] }
	hasOpenWay := slices.ContainsFunc(s.Sure, func(awaited []string) bool { return !slices.ContainsFunc(awaited, mayFail) })
	spared := map[string]bool{} // resources required only by role instances that lack a dependency
	for _, ofHeld := range []bool{true, false} {
		for id := range held {
			for i := 0; held[id] == ofHeld && i < len(s.Requires[id]); i++ {
				spared[s.Requires[id][i]] = ofHeld
			}
		}
	}
	return func(on *Resource) bool {
		isOfHeld := isHeld(on.Origin.Instances) &&
			(on.Origin.Sharing == nil || !slices.ContainsFunc(on.Origin.Sharing.Ways, isOpen))
		return hasOpenWay && (spared[on.ID()] || isOfHeld) && !slices.Contains(s.Own, on.ID()) &&
			!haveCommon(s.Own, on.Origin.Instances)
	}
}
