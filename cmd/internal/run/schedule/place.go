package schedule

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/graph"
)

// placing inserts the removals into the run order. A removal runs after all declared resources, or just before the first
// resource that needs the object removed. The engine never runs a removal in parallel with another node.
type placing struct {
	schedule *Schedule
	manifest *model.Manifest // schedule.Manifest
	near     *neighbours

	// position is each resource's index in the declared run order. A removal has the position of the first resource that
	// follows it.
	position         []int
	after            [][]int              // by node, the nodes to run first; ordering only, failures do not propagate
	addedEdges       map[removalEdge]bool // dependencies added by connect; true if the dependency triggers a refresh
	followsUnitCache map[*Removal]bool    // cache for followsUnit
}

// removalEdge is a dependency of a declared resource on a removal.
type removalEdge struct{ follower, removal int }

// place adds the removals' dependencies to the manifest and sets its run order.
func (s *Schedule) place() {
	m := s.Manifest
	t := &placing{
		schedule:         s,
		manifest:         m,
		near:             s.findNeighbours(),
		position:         make([]int, len(m.Resources)),
		after:            make([][]int, len(m.Resources)),
		addedEdges:       map[removalEdge]bool{},
		followsUnitCache: map[*Removal]bool{},
	}
	var failing []int
	for at, n := range m.Order {
		r := &m.Resources[n]
		t.position[n] = at
		// Copy these two, because they are shared with Input.Selected, which must not change.
		r.Upstream = slices.Clip(r.Upstream)
		r.Restarts = maps.Clone(r.Restarts)
		if _, fails := s.Records.FailsSince(r); fails && s.Input.FailFast && r.Off == nil {
			failing = append(failing, n)
		}
	}
	for _, r := range s.Removals {
		t.position[r.Index] = len(m.Order)
		switch {
		case r.ExpiresAccount:
			t.placeClosing(r)
			continue
		case r.Orphan != nil:
			t.placeLeftover(r)
		default:
			t.placePurge(r)
		}
		for _, n := range failing { // under `fail_fast` these stop every run, so a later removal would never run
			if s.mayPrecede(r, n) {
				t.precede(r, n, NotDelayedBy)
			}
		}
	}
	for _, r := range s.Removals {
		t.followPrerequisites(r)
	}
	t.sort()
}

func (t *placing) placeLeftover(r *Removal) {
	l := r.Orphan
	subscribers, notes := t.near.listSubscribers(l)
	r.Notes = notes
	r.Replacements = t.near.listReplacements(l)
	l.IsInTheWay = l.IsInTheWay || slices.ContainsFunc(r.Replacements, t.near.isNewCheckout) // even if a service uses it; see walk's putBackNeeded
	r.Successors = t.near.listSuccessors(l)
	t.connect(r, subscribers, Refreshes)
	t.connect(r, r.Replacements, ReplacedBy)
	t.connect(r, t.near.listReaders(l, t.followsUnit(r)), ReadBy)
	followers := t.near.listFollowers(l)
	r.isRepository = len(followers) > 0
	if rank(l.Creation) == rankPiece {
		r.Replacements = append(r.Replacements, t.near.listEditors(l)...)
		followers = slices.Concat(followers, r.Replacements)
	}
	for _, n := range followers {
		t.after[n] = append(t.after[n], r.Index)
		t.precede(r, n, Disturbs)
	}
	switch {
	case !t.schedule.Input.PruneNow:
		t.after[r.Index] = without(r.Successors, r.Replacements)
	case rank(l.Creation) < rankUser: // accounts go last, since resources may still use them
		t.advance(r, -1, Reason{Why: ByFlag})
	}
}

// without returns a copy of list without the unwanted nodes.
func without(list, unwanted []int) []int {
	return slices.DeleteFunc(slices.Clone(list), func(n int) bool { return slices.Contains(unwanted, n) })
}

func (t *placing) placeClosing(r *Removal) {
	if own := t.schedule.RemovalOf(r.Orphan); own != nil {
		t.after[r.Index] = []int{own.Index}
	}
}

// followsUnit reports whether r must wait for the removal of a service unit.
func (t *placing) followsUnit(r *Removal) bool {
	if _, ok := t.followsUnitCache[r]; !ok {
		t.followsUnitCache[r] = slices.ContainsFunc(r.Before, func(on *Removal) bool {
			return on.Orphan.Kind == model.ObjectUnit || t.followsUnit(on)
		})
	}
	return t.followsUnitCache[r]
}

// placePurge orders a directory purge. Orphans in the directory are removed first, and the purge also refreshes their
// subscribers.
func (t *placing) placePurge(r *Removal) {
	records := t.schedule.Records
	name := prune.FindOwnPath(&t.manifest.Resources[r.Dir])
	dir := records.Options.EvalSymlinks(name)
	r.Successors = t.near.listBelow(dir)
	for _, l := range records.Leftovers {
		if l.Kind == model.ObjectPath && !l.IsInDoubt && strings.HasPrefix(records.ResolveCached(l.Name), dir+"/") {
			r.covers = append(r.covers, l)
		}
	}
	for _, l := range r.covers {
		subscribers, _ := t.near.listSubscribers(l)
		t.connect(r, subscribers, Refreshes)
		if own := t.schedule.RemovalOf(l); own != nil {
			r.Covered = append(r.Covered, own)
		}
	}
	for _, e := range slices.Concat(t.near.readers[r.Dir], t.near.readersOf[dir]) {
		if _, isSuccessor := slices.BinarySearch(r.Successors, e.On); !isSuccessor {
			t.connect(r, []int{e.On}, ReadBy)
		}
	}
	t.connect(r, t.near.listConsumers(name, true), ReadBy)
	for _, id := range t.manifest.Resources[r.Dir].Subscribers {
		if n, ok := t.near.byID[id]; ok {
			t.connect(r, []int{n}, Refreshes)
		}
	}
	if t.schedule.Input.PruneNow {
		t.position[r.Index] = t.position[r.Dir] + 1
		r.Early = Reason{Why: ByFlag}
	} else {
		t.after[r.Index] = append(t.after[r.Index], r.Successors...)
	}
}

// connect makes the declared resources in list depend on removal r.
func (t *placing) connect(r *Removal, list []int, why Why) {
	own := &t.manifest.Resources[r.Index]
	refreshes := why == Refreshes
	for _, n := range list {
		follower := &t.manifest.Resources[n]
		key := removalEdge{follower: n, removal: r.Index}
		if refreshed, ok := t.addedEdges[key]; ok && (refreshed || !refreshes) { // the dependency already exists
			continue
		}
		t.addedEdges[key] = refreshes
		edge := model.Edge{On: r.Index, By: model.ByObject}
		if refreshes {
			edge = model.Edge{On: r.Index, By: model.BySubscribe, Refresh: true}
			t.noteRestart(r, follower)
			if !slices.Contains(own.Subscribers, follower.ID()) {
				own.Subscribers = append(own.Subscribers, follower.ID())
			}
		}
		follower.Upstream = append(follower.Upstream, edge)
		t.precede(r, n, why)
	}
}

// noteRestart records on subscriber whether the refresh from removal r is a restart. The removed object may have been the
// last entry of its `restart_on`.
func (t *placing) noteRestart(r *Removal, subscriber *model.Resource) {
	restarts := t.restarts(r, subscriber)
	if restarts && subscriber.Restarts == nil {
		subscriber.Restarts = map[string]bool{}
	}
	if subscriber.Restarts != nil {
		subscriber.Restarts[t.manifest.Resources[r.Index].ID()] = restarts
	}
}

// ListRestarted returns the ids of the subscribers that r restarts although they no longer have `restart_on`.
func (s *Schedule) ListRestarted(r *Removal) (ids []string) {
	if len(s.Manifest.Resources[r.Index].Subscribers) == 0 {
		return nil
	}
	id := s.Nodes[r.Index].String()
	for n := range s.Input.Selected.Resources {
		subscriber := &s.Manifest.Resources[n]
		if s.Input.Selected.Resources[n].Restarts == nil && subscriber.Restarts[id] {
			ids = append(ids, subscriber.ID())
		}
	}
	return ids
}

// restarts reports whether subscriber listed the removed object under `restart_on`.
func (t *placing) restarts(r *Removal, subscriber *model.Resource) bool {
	had := func(l *prune.Leftover) bool { return slices.Contains(l.Restarts, subscriber.ID()) }
	if r.Orphan != nil {
		return had(r.Orphan)
	}
	return subscriber.Restarts[t.manifest.Resources[r.Dir].ID()] || slices.ContainsFunc(r.covers, had)
}

// precede moves removal r before declared resource n.
func (t *placing) precede(r *Removal, n int, why Why) {
	t.advance(r, t.position[n], Reason{why, t.schedule.Nodes[n].String()})
}

// advance moves removal r before the resource at position, unless r is already earlier.
func (t *placing) advance(r *Removal, position int, why Reason) {
	if position < t.position[r.Index] {
		t.position[r.Index] = position
		r.Early = why
	}
}

// followPrerequisites makes r depend on its prerequisite removals, and moves them forward with it. The removal of a package
// repository moves no package forward, because the package would be removed before its successor is installed.
func (t *placing) followPrerequisites(r *Removal) {
	if r.isRepository {
		isLater := func(on *Removal) bool { return t.position[on.Index] > t.position[r.Index] }
		r.Before = slices.DeleteFunc(r.Before, isLater)
	}
	for _, on := range r.Covered {
		t.after[r.Index] = append(t.after[r.Index], on.Index)
		t.pull(on, r, nil)
	}
	own := &t.manifest.Resources[r.Index]
	for _, on := range r.Before {
		own.Upstream = append(own.Upstream, model.Edge{On: on.Index, By: model.ByObject})
		t.pull(on, r, r.Replacements)
	}
}

// pull moves removal r and its prerequisites forward to the position of removal by, and adds replacements to each.
func (t *placing) pull(r, by *Removal, replacements []int) {
	replacements = without(replacements, r.Replacements)
	if t.position[by.Index] >= t.position[r.Index] && len(replacements) == 0 {
		return
	}
	r.Replacements = append(r.Replacements, replacements...)
	t.advance(r, t.position[by.Index], by.Early)
	for _, on := range r.Before {
		t.pull(on, by, replacements)
	}
}

// sort sets the manifest's run order and each removal's IsFollowed.
func (t *placing) sort() {
	upstream := t.listUpstream()
	t.dropLoopingEdges(upstream)
	t.addAfter(upstream)
	t.manifest.Order = t.orderByPosition(upstream)
	isFollowed := false
	for _, n := range slices.Backward(t.manifest.Order) {
		if r := t.schedule.RemovalAt(n); r != nil {
			r.IsFollowed = isFollowed
		} else {
			isFollowed = true
		}
	}
}

// dropLoopingEdges removes the dependencies added by connect that form a cycle, from the manifest and from upstream. This
// happens when a resource depends on a purge but precedes the purged directory; its refresh then stays pending.
func (t *placing) dropLoopingEdges(upstream [][]int) {
	component, _ := graph.Components(upstream)
	for w := range t.addedEdges {
		if component[w.follower] != component[w.removal] {
			continue
		}
		r := &t.manifest.Resources[w.follower]
		r.Upstream = slices.DeleteFunc(r.Upstream, func(e model.Edge) bool { return e.On == w.removal })
		upstream[w.follower] = slices.DeleteFunc(upstream[w.follower], func(on int) bool { return on == w.removal })
	}
}

// addAfter adds the constraints in t.after to upstream, except those that would form a cycle.
func (t *placing) addAfter(upstream [][]int) {
	all := make([][]int, len(upstream))
	for n := range all {
		all[n] = append(slices.Clip(upstream[n]), t.after[n]...)
	}
	component, _ := graph.Components(all)
	for n, list := range t.after {
		for _, on := range list {
			if component[on] != component[n] {
				upstream[n] = append(upstream[n], on)
			}
		}
	}
}

func (t *placing) listUpstream() [][]int {
	upstream := make([][]int, len(t.manifest.Resources))
	for n := range upstream {
		for _, e := range t.manifest.Resources[n].Upstream {
			upstream[n] = append(upstream[n], e.On)
		}
	}
	return upstream
}

// orderByPosition returns a topological order that prefers the node with the lowest position.
func (t *placing) orderByPosition(upstream [][]int) []int {
	sorted := make([]int, 0, len(upstream))
	for _, r := range t.schedule.Removals { // a removal precedes the resource with the same position
		sorted = append(sorted, r.Index)
	}
	sorted = append(sorted, t.manifest.Order...)
	slices.SortStableFunc(sorted, func(a, b int) int { return cmp.Compare(t.position[a], t.position[b]) })
	number, numbered := make([]int, len(sorted)), make([][]int, len(sorted))
	for at, n := range sorted {
		number[n] = at
	}
	for n, list := range upstream {
		for i, on := range list {
			list[i] = number[on]
		}
		numbered[number[n]] = list
	}
	order, _ := graph.Order(numbered)
	for i, at := range order {
		order[i] = sorted[at]
	}
	return order
}
