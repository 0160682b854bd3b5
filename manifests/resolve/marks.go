package resolve

import "slices"

// marks is a set of resource indexes that is cleared in constant time. For many searches of one graph, it is much faster
// than a new map for each search.
type marks struct {
	addedIn    []int // by resource, the generation in which it was last added
	generation int
}

func newMarks(resources int) marks { return marks{addedIn: make([]int, resources), generation: 1} }

func (m *marks) clear() { m.generation++ }

func (m *marks) has(n int) bool { return m.addedIn[n] == m.generation }

// add adds resource n, and reports whether it was missing.
func (m *marks) add(n int) bool {
	isNew := !m.has(n)
	m.addedIn[n] = m.generation
	return isNew
}

// setReached replaces the set by the resources that can be reached from start over next, passing only resources for which
// admits holds.
func (m *marks) setReached(start []int, next [][]int, admits func(n int) bool) {
	m.clear()
	for open := slices.Clone(start); len(open) > 0; {
		last := open[len(open)-1]
		open = open[:len(open)-1]
		for _, n := range next[last] {
			if admits(n) && m.add(n) {
				open = append(open, n)
			}
		}
	}
}
