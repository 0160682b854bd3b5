package undo

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/model"
)

// phase orders the steps of an undo.
type phase int

const (
	stopNew       phase = iota // new units and the commands' own undo, while their files are there
	dropPaths                  // so that a former entry of another kind has room
	returnPaths                // before a package or a service reads them
	returnRemoved              // in the reverse order of their removal
	returnChanged              // with the refreshes, in the order of the run
	dropNew                    // nothing goes before its predecessor stands
	dropPathsLate              // the directories that dropNew has emptied
)

// node is one step of an undo.
type node struct {
	item  int
	phase phase
	place int // in the run
}

// listNodes returns the steps that bring the chosen items back, with the refreshes that may follow, in order.
func (c *choice) listNodes() []node {
	places, placeOf := map[string]int{}, map[*step]int{}
	for n, s := range c.steps {
		places[s.ID], placeOf[s] = cmp.Or(places[s.ID], n+1), n+1
	}
	var nodes []node
	for _, n := range c.chosen {
		nodes = append(nodes, node{n, c.findPhase(n), placeOf[c.owners[n][0]]})
	}
	if slices.ContainsFunc(nodes, func(n node) bool { return n.phase == dropNew }) {
		for _, n := range nodes {
			if n.phase == dropPaths {
				nodes = append(nodes, node{n.item, dropPathsLate, n.place})
			}
		}
	}
	reached := c.listRefreshed()
	for n, it := range c.items {
		if _, isKnown := c.reversers[it.Reverser]; isKnown && it.isRefresh() && (reached[it.ID] || slices.Contains(c.owed, n)) {
			nodes = append(nodes, node{n, returnChanged, cmp.Or(places[it.ID], len(c.steps)+1)})
		}
	}
	slices.SortStableFunc(nodes, c.compare)
	return nodes
}

func (c *choice) findPhase(n int) phase {
	switch it := c.items[n]; {
	case it.Kind == model.ObjectCommand, it.Kind == model.ObjectUnit && it.Former.IsAbsent:
		return stopNew
	case it.Kind == model.ObjectPath && it.Former.IsAbsent:
		return dropPaths
	case it.Kind == model.ObjectPath:
		return returnPaths
	case it.Former.IsAbsent:
		return dropNew
	case it.Kind != model.ObjectUnit && c.owners[n][0].Removes:
		return returnRemoved
	}
	return returnChanged
}

func (c *choice) compare(a, b node) int {
	first, second := c.items[a.item], c.items[b.item]
	switch {
	case a.phase != b.phase:
		return cmp.Compare(a.phase, b.phase)
	case a.phase == dropPaths, a.phase == dropPathsLate:
		return cmp.Compare(second.Name, first.Name)
	case a.phase == returnPaths:
		return cmp.Or(cmp.Compare(first.Name, second.Name), cmp.Compare(b.item, a.item)) // of two parts, the older description wins
	case a.phase != returnChanged:
		return cmp.Compare(b.place, a.place)
	case a.place == b.place && first.isRefresh() != second.isRefresh(): // a unit that was just started needs no refresh
		if first.isRefresh() {
			return -1
		}
		return 1
	}
	return cmp.Compare(a.place, b.place)
}

// listRefreshed returns the ids of the resources that the chosen items refresh, also through other refreshes.
func (c *choice) listRefreshed() map[string]bool {
	var open []string
	for _, n := range c.chosen {
		open = append(open, c.listSubscribers(n)...)
	}
	refreshes := map[string]int{}
	for n, it := range c.items {
		if it.isRefresh() {
			refreshes[it.ID] = n
		}
	}
	reached := map[string]bool{}
	for ; len(open) > 0; open = open[1:] {
		if n, ok := refreshes[open[0]]; ok && !reached[open[0]] {
			reached[open[0]], open = true, append(open, c.listSubscribers(n)...)
		}
	}
	return reached
}

// listSubscribers returns the ids of the resources that the return of an item refreshes. A command with
// undo: again that has run follows all that is upstream of it.
func (c *choice) listSubscribers(n int) (ids []string) {
	steps := c.owners[n]
	if c.items[n].isRefresh() {
		steps = slices.DeleteFunc(c.listSteps(), func(s *step) bool { return s.ID != c.items[n].ID })
	}
	for _, s := range steps {
		ids = slices.Concat(ids, s.Subscribers, c.followers[s.ID])
	}
	return slices.Compact(slices.Sorted(slices.Values(ids)))
}

// listFollowers returns the commands with undo: again that have run, by the id of each resource upstream of them.
func (c *choice) listFollowers() map[string][]string {
	followers := map[string][]string{}
	for n, it := range c.items {
		if !it.isRefresh() || it.Kind != model.ObjectCommand || len(c.owners[n]) == 0 {
			continue
		}
		for open := slices.Clone(c.edges[it.ID]); len(open) > 0; open = open[1:] {
			if id := open[0]; !slices.Contains(followers[id], it.ID) {
				followers[id], open = append(followers[id], it.ID), append(open, c.edges[id]...)
			}
		}
	}
	return followers
}
