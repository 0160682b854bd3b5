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

// placing gives the removals their places in the order of a manifest. A removal runs after all declared
// resources, or just before the first one that needs its object gone. The engine runs it alone.
type placing struct {
	*neighbours
	position []int             // of each resource in the declared order; of a removal: that of the first resource that follows it
	after    [][]int           // the resources that should go before each one, without passing on a failure
	edged    map[[2]int]bool   // a resource with a removal that it waits for
	ofUnit   map[*Removal]bool // the answers of followsUnit
}

// place adds the edges of the removals to the manifest, and sets its order.
func (s *Schedule) place() {
	m := s.Manifest
	t := &placing{
		neighbours: s.findNeighbours(), edged: map[[2]int]bool{}, ofUnit: map[*Removal]bool{},
		position: make([]int, len(m.Resources)), after: make([][]int, len(m.Resources)),
	}
	var failing []int
	for at, n := range m.Order {
		r := &m.Resources[n]
		t.position[n], r.Upstream, r.Restarts = at, slices.Clip(r.Upstream), maps.Clone(r.Restarts) // Selected shares them
		if _, fails := s.Records.FailsSince(r); fails && s.Input.FailFast && r.Off == "" {
			failing = append(failing, n)
		}
	}
	for _, r := range s.Removals {
		t.position[r.Index] = len(m.Order)
		switch {
		case r.Closes:
			t.placeClosing(r)
			continue
		case r.Of != nil:
			t.placeLeftover(r)
		default:
			t.placePurge(r)
		}
		for _, n := range failing { // such a failure ends every run, and would hold the removal back for good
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
	l := r.Of
	subscribers, notes := t.listSubscribers(l)
	r.Notes, r.Replacements, r.Successors = notes, t.listReplacements(l), t.listSuccessors(l)
	t.connect(r, subscribers, Refreshes)
	t.connect(r, r.Replacements, ReplacedBy)
	t.connect(r, t.listReaders(l, t.followsUnit(r)), ReadBy)
	followers := t.listFollowers(l)
	r.isSource = len(followers) > 0
	if rank(l.Creation) == rankPiece {
		r.Replacements = append(r.Replacements, t.listEditors(l)...)
		followers = slices.Concat(followers, r.Replacements)
	}
	for _, n := range followers {
		t.after[n] = append(t.after[n], r.Index)
		t.precede(r, n, Disturbs)
	}
	switch {
	case !t.Input.PruneNow:
		t.after[r.Index] = slices.DeleteFunc(slices.Clone(r.Successors), func(n int) bool { return slices.Contains(r.Replacements, n) })
	case rank(l.Creation) < rankUser: // the resources may first have to stop using an account
		t.advance(r, -1, Reason{Why: ByFlag})
	}
}

func (t *placing) placeClosing(r *Removal) {
	if own := t.RemovalOf(r.Of); own != nil {
		t.after[r.Index] = []int{own.Index}
	}
}

// followsUnit reports whether a removal has to wait for the removal of a unit.
func (t *placing) followsUnit(r *Removal) bool {
	if _, ok := t.ofUnit[r]; !ok {
		t.ofUnit[r] = slices.ContainsFunc(r.Before, func(on *Removal) bool { return on.Of.Kind == model.ObjectUnit || t.followsUnit(on) })
	}
	return t.ofUnit[r]
}

// placePurge also gives a purge the subscribers of the leftovers in its directory. Their removals go first.
func (t *placing) placePurge(r *Removal) {
	name := prune.FindOwnPath(&t.Manifest.Resources[r.Dir])
	dir := t.Records.Options.Real(name)
	r.Successors = t.listBelow(dir)
	for _, l := range t.Records.Leftovers {
		if l.Kind == model.ObjectPath && !l.IsInDoubt && strings.HasPrefix(t.Records.Locate(l.Name), dir+"/") {
			r.covers = append(r.covers, l)
		}
	}
	for _, l := range r.covers {
		subscribers, _ := t.listSubscribers(l)
		t.connect(r, subscribers, Refreshes)
		if own := t.RemovalOf(l); own != nil {
			r.Covered = append(r.Covered, own)
		}
	}
	for _, e := range slices.Concat(t.readers[r.Dir], t.readersOf[dir]) {
		if _, isSuccessor := slices.BinarySearch(r.Successors, e.On); !isSuccessor {
			t.connect(r, []int{e.On}, ReadBy)
		}
	}
	t.connect(r, t.listConsumers(name, true), ReadBy)
	for _, id := range t.Manifest.Resources[r.Dir].Subscribers {
		if n, ok := t.byID[id]; ok {
			t.connect(r, []int{n}, Refreshes)
		}
	}
	if t.Input.PruneNow {
		t.position[r.Index], r.Early = t.position[r.Dir]+1, Reason{Why: ByFlag}
	} else {
		t.after[r.Index] = append(t.after[r.Index], r.Successors...)
	}
}

// connect makes declared resources wait for a removal.
func (t *placing) connect(r *Removal, list []int, why Why) {
	own, refreshes := &t.Manifest.Resources[r.Index], why == Refreshes
	for _, n := range list {
		follower, key := &t.Manifest.Resources[n], [2]int{n, r.Index}
		if refreshed, ok := t.edged[key]; ok && (refreshed || !refreshes) {
			continue
		}
		t.edged[key] = refreshes
		edge := model.Edge{On: r.Index, By: model.ByObject}
		if refreshes {
			edge.Refresh, edge.By = true, model.BySubscribe
			t.noteRestart(r, follower)
			if !slices.Contains(own.Subscribers, follower.ID()) {
				own.Subscribers = append(own.Subscribers, follower.ID())
			}
		}
		follower.Upstream = append(follower.Upstream, edge)
		t.precede(r, n, why)
	}
}

// noteRestart tells a subscriber which kind of refresh a removal delivers. The object may have been the last in its restart_on.
func (t *placing) noteRestart(r *Removal, subscriber *model.Resource) {
	restarts := t.restarts(r, subscriber)
	if restarts && subscriber.Restarts == nil {
		subscriber.Restarts = map[string]bool{}
	}
	if subscriber.Restarts != nil {
		subscriber.Restarts[t.Manifest.Resources[r.Index].ID()] = restarts
	}
}

// ListRestarted returns the ids of the subscribers that a removal restarts, and that have no restart_on any more.
func (s *Schedule) ListRestarted(r *Removal) (ids []string) {
	for n := 0; len(s.Manifest.Resources[r.Index].Subscribers) > 0 && n < len(s.Input.Selected.Resources); n++ {
		if subscriber := &s.Manifest.Resources[n]; s.Input.Selected.Resources[n].Restarts == nil && subscriber.Restarts[s.Nodes[r.Index].String()] {
			ids = append(ids, subscriber.ID())
		}
	}
	return ids
}

// restarts reports whether a subscriber had restart_on for the object of a removal.
func (t *placing) restarts(r *Removal, subscriber *model.Resource) bool {
	had := func(l *prune.Leftover) bool { return slices.Contains(l.Restarts, subscriber.ID()) }
	if r.Of != nil {
		return had(r.Of)
	}
	return subscriber.Restarts[t.Manifest.Resources[r.Dir].ID()] || slices.ContainsFunc(r.covers, had)
}

// precede moves a removal before a declared resource.
func (t *placing) precede(r *Removal, n int, why Why) {
	t.advance(r, t.position[n], Reason{why, t.Nodes[n].String()})
}

// advance moves a removal before the resource at a position, unless it is earlier already.
func (t *placing) advance(r *Removal, position int, why Reason) {
	if position < t.position[r.Index] {
		t.position[r.Index], r.Early = position, why
	}
}

// followPrerequisites makes a removal wait for the removals that go before it, and takes them along. A
// source of packages takes no package along, because that package would go before its successor.
func (t *placing) followPrerequisites(r *Removal) {
	if r.isSource {
		r.Before = slices.DeleteFunc(r.Before, func(on *Removal) bool { return t.position[on.Index] > t.position[r.Index] })
	}
	for _, on := range r.Covered {
		t.after[r.Index] = append(t.after[r.Index], on.Index)
		t.pull(on, r, nil)
	}
	own := &t.Manifest.Resources[r.Index]
	for _, on := range r.Before {
		own.Upstream = append(own.Upstream, model.Edge{On: on.Index, By: model.ByObject})
		t.pull(on, r, r.Replacements)
	}
}

// pull advances a removal and its prerequisites to the position of another one, whose replacements become theirs too.
func (t *placing) pull(r, by *Removal, replacements []int) {
	replacements = slices.DeleteFunc(slices.Clone(replacements), func(n int) bool { return slices.Contains(r.Replacements, n) })
	if t.position[by.Index] >= t.position[r.Index] && len(replacements) == 0 {
		return
	}
	r.Replacements = append(r.Replacements, replacements...)
	t.advance(r, t.position[by.Index], by.Early)
	for _, on := range r.Before {
		t.pull(on, by, replacements)
	}
}

// sort sets the order. A purge may have got a follower that precedes its directory: that edge is
// dropped, and a refresh stays owed. Of after, it ignores the entries that would close a loop.
func (t *placing) sort() {
	upstream := t.listUpstream()
	component, _ := graph.Components(upstream)
	for key := range t.edged {
		if r := &t.Manifest.Resources[key[0]]; component[key[0]] == component[key[1]] {
			r.Upstream = slices.DeleteFunc(r.Upstream, func(e model.Edge) bool { return e.On == key[1] })
			upstream[key[0]] = slices.DeleteFunc(upstream[key[0]], func(on int) bool { return on == key[1] })
		}
	}
	all := make([][]int, len(upstream))
	for n := range all {
		all[n] = append(slices.Clip(upstream[n]), t.after[n]...)
	}
	component, _ = graph.Components(all)
	for n, list := range t.after {
		upstream[n] = append(upstream[n], slices.DeleteFunc(list, func(on int) bool { return component[on] == component[n] })...)
	}
	t.Manifest.Order = t.orderByPosition(upstream)
	isFollowed := false
	for _, n := range slices.Backward(t.Manifest.Order) {
		if r := t.RemovalAt(n); r != nil {
			r.IsFollowed = isFollowed
		} else {
			isFollowed = true
		}
	}
}

func (t *placing) listUpstream() [][]int {
	upstream := make([][]int, len(t.Manifest.Resources))
	for n := range upstream {
		for _, e := range t.Manifest.Resources[n].Upstream {
			upstream[n] = append(upstream[n], e.On)
		}
	}
	return upstream
}

// orderByPosition returns an order in which the lowest position goes first among those that could.
func (t *placing) orderByPosition(upstream [][]int) []int {
	sorted := make([]int, 0, len(upstream))
	for _, r := range t.Removals { // before the resource of the same position
		sorted = append(sorted, r.Index)
	}
	sorted = append(sorted, t.Manifest.Order...)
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
