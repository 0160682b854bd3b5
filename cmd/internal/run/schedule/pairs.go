package schedule

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// mapPairFacts returns, by resource index, the unread facts that an opener or a closer waits for without using them. A closer
// waits for the facts inside its pair, so that they are read while it is open. An opener waits for the other facts of the
// resources inside, because it cannot check those resources for work until then.
func (s *Schedule) mapPairFacts() map[int][]string {
	m := s.Input.Selected
	if s.Input.IsPlan || len(s.Input.Unread) == 0 || !slices.ContainsFunc(m.Order, func(n int) bool { return m.Resources[n].Pair != nil }) {
		return nil
	}
	position, users := map[string]int{}, m.MapFactUsers()
	for at, n := range m.Order {
		position[m.Resources[n].ID()] = at
	}
	readableAt := map[string]int{} // by fact, the first position after all its dependencies
	for _, fact := range s.Input.Unread {
		for _, id := range fact.After {
			if at, isSelected := position[id]; isSelected {
				readableAt[fact.ID] = max(readableAt[fact.ID], at+1)
			}
		}
	}
	facts := map[int][]string{}
	for at, n := range m.Order {
		r := &m.Resources[n]
		if _, isDone := s.Input.Done[r.ID()]; r.Pair != nil && !isDone {
			facts[n] = slices.DeleteFunc(listPairFacts(m, r, position), func(id string) bool { return users[id] == nil || readableAt[id] > at })
		}
	}
	return facts
}

// listPairFacts returns the facts inside the pair for a closer, and the facts that the inside uses for an opener.
func listPairFacts(m *model.Manifest, r *model.Resource, position map[string]int) (facts []string) {
	if r.IsCloser() {
		return slices.Clone(r.Pair.Facts)
	}
	for _, id := range r.Pair.Inside {
		if at, isSelected := position[id]; isSelected {
			facts = append(facts, listAwaited(&m.Resources[m.Order[at]])...)
		}
	}
	return facts
}

// listBlockingFacts returns the ids of the facts that have to be read before selected resource n can run.
func (s *Schedule) listBlockingFacts(n int) []string {
	r := &s.Input.Selected.Resources[n]
	if own := listAwaited(r); own != nil && !s.awaitsOnlyUnrequested(r) {
		return own
	}
	return s.pairFacts[n]
}

// keepFactDependencies cancels the postponement of the resources that the facts in s.pairFacts[n] require.
func (s *Schedule) keepFactDependencies(n int) {
	if len(s.pairFacts[n]) == 0 {
		return
	}
	required := map[string]bool{}
	for _, fact := range s.Input.Unread {
		for _, id := range fact.After {
			required[id] = required[id] || slices.Contains(s.pairFacts[n], fact.ID)
		}
	}
	for i := range s.Input.Selected.Resources {
		if required[s.Nodes[i].String()] {
			s.Nodes[i].Later = Reason{}
		}
	}
}
