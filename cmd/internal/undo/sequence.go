package undo

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/model"
)

// phase orders the steps of a rollback.
type phase int

const (
	stopNew       phase = iota // stop new units and run `undo` commands, while their files still exist
	dropPaths                  // delete new paths, to make room for old ones of another file type
	returnPaths                // restore files before a package or a service reads them
	returnRemoved              // restore removed objects, in reverse order of removal
	returnChanged              // restore changed objects and run refreshes, in the run's order
	dropNew                    // delete other new objects, now that the old ones are back
	dropPathsLate              // delete the directories that dropNew emptied
)

// node is one step of a rollback.
type node struct {
	item  int
	phase phase
	place int // position in the original run, starting at 1
}

// listNodes returns the rollback's steps in order: one for each chosen item, plus the resulting refreshes.
func (c *choice) listNodes() []node {
	placeOf := map[*step]int{}
	for n, s := range c.record.steps {
		placeOf[s] = n + 1
	}
	var nodes []node
	for _, n := range c.chosen {
		nodes = append(nodes, node{n, c.findPhase(n), placeOf[c.owners[n][0]]})
	}
	nodes = slices.Concat(nodes, listLateDrops(nodes), c.listRefreshes())
	slices.SortStableFunc(nodes, c.compare)
	return nodes
}

func (c *choice) findPhase(n int) phase {
	switch it := c.record.items[n]; {
	case it.Kind == model.ObjectCommand:
		return stopNew
	case it.Kind == model.ObjectUnit && it.Former.IsAbsent:
		return stopNew
	case it.Kind == model.ObjectUnit:
		return returnChanged
	case it.Kind == model.ObjectPath && it.Former.IsAbsent:
		return dropPaths
	case it.Kind == model.ObjectPath:
		return returnPaths
	case it.Former.IsAbsent:
		return dropNew
	case c.owners[n][0].Removes:
		return returnRemoved
	}
	return returnChanged
}

// listLateDrops returns a second deletion step for each new path, because removing other new objects may empty a directory.
func listLateDrops(nodes []node) (late []node) {
	if !slices.ContainsFunc(nodes, func(n node) bool { return n.phase == dropNew }) {
		return nil
	}
	for _, n := range nodes {
		if n.phase == dropPaths {
			late = append(late, node{n.item, dropPathsLate, n.place})
		}
	}
	return late
}

// listRefreshes returns steps for the refreshes that the chosen items trigger, or that failed in the last rollback. A
// subscriber that made no change in the run comes last.
func (c *choice) listRefreshes() (nodes []node) {
	places := map[string]int{}
	for n, s := range c.record.steps {
		places[s.ID] = cmp.Or(places[s.ID], n+1)
	}
	last := len(c.record.steps) + 1
	reached := c.listRefreshed()
	for n, it := range c.record.items {
		isDue := reached[it.ID] || slices.Contains(c.record.owed, n)
		if it.isRefresh() && isDue && c.knows(it) {
			nodes = append(nodes, node{n, returnChanged, cmp.Or(places[it.ID], last)})
		}
	}
	return nodes
}

func (c *choice) compare(a, b node) int {
	if a.phase != b.phase {
		return cmp.Compare(a.phase, b.phase)
	}
	first, second := c.record.items[a.item], c.record.items[b.item]
	switch a.phase {
	case dropPaths, dropPathsLate: // delete files before their directory
		return cmp.Compare(second.Name, first.Name)
	case returnPaths: // for two snapshots of one path, restore the older one last
		return cmp.Or(cmp.Compare(first.Name, second.Name), cmp.Compare(b.item, a.item))
	case returnChanged:
		return cmp.Or(cmp.Compare(a.place, b.place), putRefreshFirst(first, second))
	}
	return cmp.Compare(b.place, a.place)
}

// putRefreshFirst orders a unit's refresh before its other steps, because a unit that was just started needs no refresh.
func putRefreshFirst(a, b *item) int {
	switch {
	case a.isRefresh() == b.isRefresh():
		return 0
	case a.isRefresh():
		return -1
	}
	return 1
}

// listRefreshed returns the ids of the resources that restoring the chosen items refreshes, directly or indirectly.
func (c *choice) listRefreshed() map[string]bool {
	var open []string
	for _, n := range c.chosen {
		open = append(open, c.listSubscribers(n)...)
	}
	refreshes := map[string]int{}
	for n, it := range c.record.items {
		if it.isRefresh() {
			refreshes[it.ID] = n
		}
	}
	reached := map[string]bool{}
	for ; len(open) > 0; open = open[1:] {
		id := open[0]
		if n, takesRefresh := refreshes[id]; takesRefresh && !reached[id] {
			reached[id] = true
			open = append(open, c.listSubscribers(n)...)
		}
	}
	return reached
}

// listSubscribers returns the ids of the resources to refresh after item n is restored.
func (c *choice) listSubscribers(n int) (ids []string) {
	it := c.record.items[n]
	steps := c.owners[n]
	if it.isRefresh() {
		steps = slices.DeleteFunc(c.record.listSteps(), func(s *step) bool { return s.ID != it.ID })
	}
	if it.IsRepair {
		ids = append(ids, it.ID)
	}
	for _, s := range steps {
		ids = slices.Concat(ids, s.Subscribers, c.followers[s.ID])
	}
	return slices.Compact(slices.Sorted(slices.Values(ids)))
}

// listFollowers maps each resource id to the commands with `undo: again` that ran and depend on it, directly or indirectly.
// Restoring the resource reruns these commands, even without `subscribe`.
func (c *choice) listFollowers() map[string][]string {
	followers := map[string][]string{}
	for n, it := range c.record.items {
		if !it.isRefresh() || it.Kind != model.ObjectCommand || len(c.owners[n]) == 0 {
			continue
		}
		for open := slices.Clone(c.record.edges[it.ID]); len(open) > 0; open = open[1:] {
			if id := open[0]; !slices.Contains(followers[id], it.ID) {
				followers[id] = append(followers[id], it.ID)
				open = append(open, c.record.edges[id]...)
			}
		}
	}
	return followers
}
