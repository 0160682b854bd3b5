package prune

import (
	"cmp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/graph"
)

// placing gives the steps their places in the order of a manifest. A step runs after all declared
// resources, or just before the first one that needs its object gone. The engine runs it alone.
type placing struct {
	*neighbours
	run      *Run
	m        *model.Manifest
	position []int           // of each resource in the declared order; of a step: that of the first resource that follows it
	after    [][]int         // the resources that should go before each one, without passing on a failure
	edged    map[[2]int]bool // a resource with a step that it waits for
	ofUnit   map[*step]bool  // the answers of followsUnit
}

// place adds the edges of the steps to m, and sets its order.
func (p *Run) place(m *model.Manifest) {
	p.restarts() // before the steps are among them
	t := &placing{
		neighbours: p.findNeighbours(), run: p, m: m, edged: map[[2]int]bool{}, ofUnit: map[*step]bool{},
		position: make([]int, len(m.Resources)), after: make([][]int, len(m.Resources)),
	}
	for at, n := range m.Order {
		t.position[n] = at
		m.Resources[n].Upstream = slices.Clip(m.Resources[n].Upstream) // Whole shares them
	}
	for _, s := range p.steps {
		if t.position[s.index] = len(m.Order); s.of != nil {
			t.placeLeftover(s)
		} else {
			t.placePurge(s)
		}
		t.precedeOldFailures(s)
	}
	for _, s := range p.steps {
		t.followPrerequisites(s)
	}
	t.sort()
}

func (t *placing) placeLeftover(s *step) {
	l := s.of
	for _, n := range t.listSubscribers(l) {
		t.connect(s, n, true)
	}
	s.heirs = t.listHeirs(l)
	for _, n := range slices.Concat(s.heirs, t.listReaders(l, t.followsUnit(s))) {
		t.connect(s, n, false)
	}
	followers := t.listFollowers(l)
	if s.isSource = len(followers) > 0; rank(l.Creation) == rankPiece {
		s.heirs = append(s.heirs, t.listEditors(l)...)
		followers = slices.Concat(followers, s.heirs)
	}
	for _, n := range followers {
		t.after[n] = append(t.after[n], s.index)
		t.advance(s, t.position[n])
	}
	s.successors = t.listSuccessors(l)
	switch {
	case !t.First:
		t.after[s.index] = slices.DeleteFunc(slices.Clone(s.successors), func(n int) bool { return slices.Contains(s.heirs, n) })
	case rank(l.Creation) < rankUser: // the resources may first have to stop using an account
		t.advance(s, -1)
	}
}

// followsUnit reports whether a step has to wait for the removal of a unit.
func (t *placing) followsUnit(s *step) bool {
	if _, ok := t.ofUnit[s]; !ok {
		t.ofUnit[s] = slices.ContainsFunc(s.before, func(on *step) bool { return on.of.Kind == model.ObjectUnit || t.followsUnit(on) })
	}
	return t.ofUnit[s]
}

func (t *placing) placePurge(s *step) {
	name := findOwnPath(&t.m.Resources[s.dir])
	dir := t.Real(name)
	s.successors = t.listBelow(dir)
	t.inheritLeftovers(s, dir)
	for _, e := range slices.Concat(t.readers[s.dir], t.readersOf[dir]) {
		if _, isSuccessor := slices.BinarySearch(s.successors, e.On); !isSuccessor {
			t.connect(s, e.On, false)
		}
	}
	for _, n := range t.listConsumers(name, true) {
		t.connect(s, n, false)
	}
	for _, id := range t.m.Resources[s.dir].Subscribers {
		if n, ok := t.byID[id]; ok {
			t.connect(s, n, true)
		}
	}
	if t.First {
		t.position[s.index] = t.position[s.dir] + 1
	} else {
		t.after[s.index] = append(t.after[s.index], s.successors...)
	}
}

// inheritLeftovers gives a purge the subscribers of the leftovers in its directory. The steps of
// those leftovers go first.
func (t *placing) inheritLeftovers(s *step, dir string) {
	for _, l := range t.left {
		if l.Kind == model.ObjectPath && l.doubt == "" && strings.HasPrefix(t.locate(l.Name), dir+"/") {
			s.covers = append(s.covers, l)
		}
	}
	for _, l := range s.covers {
		for _, n := range t.listSubscribers(l) {
			t.connect(s, n, true)
		}
	}
}

// connect makes a declared resource wait for a step.
func (t *placing) connect(s *step, n int, refreshes bool) {
	r, key := &t.m.Resources[n], [2]int{n, s.index}
	if refreshed, ok := t.edged[key]; ok && (refreshed || !refreshes) {
		return
	}
	edge := model.Edge{On: s.index, By: model.ByObject}
	if t.edged[key] = refreshes; refreshes {
		edge.Refresh, edge.By = true, model.BySubscribe
		if r.Restarts != nil {
			r.Restarts[t.m.Resources[s.index].ID()] = t.restarts(s, r)
		}
		if own := &t.m.Resources[s.index]; !slices.Contains(own.Subscribers, r.ID()) {
			own.Subscribers = append(own.Subscribers, r.ID())
		}
	}
	r.Upstream = append(r.Upstream, edge)
	t.advance(s, t.position[n])
}

// precedeOldFailures moves a step before the resources that failed before its object left, where a
// failure ends the run. Such a failure would else hold the step back for good.
func (t *placing) precedeOldFailures(s *step) {
	for id := range t.standing.Failing {
		if n, ok := t.byID[id]; ok && t.FailFast && t.mayPrecede(s, n) {
			t.advance(s, t.position[n])
		}
	}
}

// mayPrecede reports whether the failure of a resource holds back neither a step nor its prerequisites.
func (t *placing) mayPrecede(s *step, n int) bool {
	isHeld := func(on *step) bool { return !t.mayPrecede(on, n) }
	return t.run.isOlder(&t.m.Resources[n], s) && !t.run.isNeeded(s, n) && !slices.ContainsFunc(s.before, isHeld) &&
		!slices.ContainsFunc(s.covers, func(l *leftover) bool { return l.step >= 0 && isHeld(t.run.stepAt(l.step)) })
}

// restarts reports whether a subscriber had restart_on for the object of a step.
func (t *placing) restarts(s *step, r *model.Resource) bool {
	had := func(l *leftover) bool { return slices.Contains(l.Restarts, r.ID()) }
	if s.of != nil {
		return had(s.of)
	}
	return r.Restarts[t.m.Resources[s.dir].ID()] || slices.ContainsFunc(s.covers, had)
}

// advance moves a step before the resource at a position, unless it is earlier already.
func (t *placing) advance(s *step, position int) {
	t.position[s.index] = min(t.position[s.index], position)
}

// followPrerequisites makes a step wait for the steps that go before it, and takes them along. A
// source of packages takes no package along, because that package would go before its successor.
func (t *placing) followPrerequisites(s *step) {
	if s.isSource {
		s.before = slices.DeleteFunc(s.before, func(on *step) bool { return t.position[on.index] > t.position[s.index] })
	}
	for _, on := range s.before {
		t.m.Resources[s.index].Upstream = append(t.m.Resources[s.index].Upstream, model.Edge{On: on.index, By: model.ByObject})
	}
	for _, l := range s.covers {
		if l.step >= 0 {
			t.after[s.index] = append(t.after[s.index], l.step)
			t.pull(t.run.stepAt(l.step), t.position[s.index], nil)
		}
	}
	for _, on := range s.before {
		t.pull(on, t.position[s.index], s.heirs)
	}
}

// pull advances a step with its prerequisites, which then make room for the same heirs.
func (t *placing) pull(s *step, position int, heirs []int) {
	heirs = slices.DeleteFunc(slices.Clone(heirs), func(n int) bool { return slices.Contains(s.heirs, n) })
	if position >= t.position[s.index] && len(heirs) == 0 {
		return
	}
	s.heirs = append(s.heirs, heirs...)
	t.advance(s, position)
	for _, on := range s.before {
		t.pull(on, position, heirs)
	}
}

// sort sets the order. A purge may have got a follower that precedes its directory: that edge is
// dropped, and a refresh stays owed. Of after, it ignores the entries that would close a loop.
func (t *placing) sort() {
	upstream := t.listUpstream()
	component, _ := graph.Components(upstream)
	for key := range t.edged {
		if r := &t.m.Resources[key[0]]; component[key[0]] == component[key[1]] {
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
	t.m.Order = t.orderByPosition(upstream)
	isFollowed := false
	for _, n := range slices.Backward(t.m.Order) {
		if s := t.run.stepAt(n); s != nil {
			s.isEarly = isFollowed
		} else {
			isFollowed = true
		}
	}
}

func (t *placing) listUpstream() [][]int {
	upstream := make([][]int, len(t.m.Resources))
	for n := range upstream {
		for _, e := range t.m.Resources[n].Upstream {
			upstream[n] = append(upstream[n], e.On)
		}
	}
	return upstream
}

// orderByPosition returns an order in which the lowest position goes first among those that could.
func (t *placing) orderByPosition(upstream [][]int) []int {
	sorted := make([]int, 0, len(upstream))
	for _, s := range t.run.steps { // before the resource of the same position
		sorted = append(sorted, s.index)
	}
	sorted = append(sorted, t.m.Order...)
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
