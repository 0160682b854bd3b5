package resolve

import (
	"container/heap"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/graph"
)

// pair is a model.CommandPair by the indexes of its resources.
type pair struct {
	opener, closer int
	inside         []int     // dependencies first
	pos            model.Pos // of the reference under `closes`
}

// pairing resolves `closes` in a graph that has all other dependencies, and no cycle.
type pairing struct {
	entry.Entries
	sink  *entry.Sink
	pairs []*pair

	order, position      []int // the run order, and each resource's position in it
	upstream, downstream [][]int

	// Each search clears and reuses these sets.
	seen, afterCloser, beforeOpener, beforeCloser marks
}

// insideCost is the budget.PairSteps for one resource inside a pair, which becomes a dependency of the closer.
const insideCost = 10

// addPairs sets Resource.Pair, adds the dependencies of kind model.ByPair, and returns the new run order.
func addPairs(in entry.Entries, names *names, order []int, sink *entry.Sink) []int {
	if len(in.Closers) == 0 || sink.Count() > 0 {
		return order
	}
	n := len(in.Resources)
	g := &pairing{Entries: in, sink: sink, seen: newMarks(n), afterCloser: newMarks(n), beforeOpener: newMarks(n), beforeCloser: newMarks(n)}
	for _, link := range in.Closers {
		g.addPair(link, names)
	}
	g.sort(nil)
	if g.refuseUnused(); sink.Count() > 0 {
		return order
	}
	g.checkUnconnected()
	g.inheritFromClosers()
	g.sort(nil)
	for _, p := range g.pairs {
		if visited := g.findInside(p); !sink.Spend(p.pos, budget.PairSteps, visited+insideCost*len(p.inside)) {
			return order
		}
		g.enclose(p)
		g.shareFacts(p)
	}
	if g.refuseCrossing(); sink.Count() > 0 || !g.admitOpenings() {
		return order
	}
	openings := g.listLateOpenings()
	g.sort(openings)
	fulfilled := slices.DeleteFunc(openings, func(w [2]int) bool { return g.position[w[0]] < g.position[w[1]] })
	g.sort(append(g.listReverseClosings(), fulfilled...))
	return g.order
}

// sort computes the run order. A wish is a soft ordering constraint {later, earlier}, which is dropped if it is part of a
// cycle.
func (g *pairing) sort(wishes [][2]int) {
	upstream := listUpstream(g.Resources)
	g.upstream = slices.Clone(upstream) // without the wishes
	g.downstream = make([][]int, len(upstream))
	for n, list := range upstream {
		for _, on := range list {
			g.downstream[on] = append(g.downstream[on], n)
		}
	}
	wished := listUpstream(g.Resources)
	for _, w := range wishes {
		wished[w[0]] = append(wished[w[0]], w[1])
	}
	component, _ := graph.Components(wished)
	for _, w := range wishes {
		if component[w[0]] != component[w[1]] {
			upstream[w[0]] = append(upstream[w[0]], w[1])
		}
	}
	g.order, _ = graph.Order(upstream)
	g.position = make([]int, len(upstream))
	for at, n := range g.order {
		g.position[n] = at
	}
}

// inheritFromClosers makes each opener depend on what its closer needs from outside of the pair, such as a script, so that
// nothing is opened that cannot be closed.
func (g *pairing) inheritFromClosers() {
	var edges [][2]int
	for _, p := range g.pairs {
		for _, e := range g.Resources[p.closer].Upstream {
			edges = append(edges, [2]int{p.opener, e.On})
		}
	}
	joinImplied(g.Resources, edges, model.ByPair) // drops the dependencies inside the pair, which would be cycles
}

// findInside sets p.inside, and returns the number of edges that it has visited. It visits the opener's dependents in run
// order, and stops when only dependents of the closer are left. So a long chain of pairs takes linear time.
func (g *pairing) findInside(p *pair) (visited int) {
	queued, after := &g.seen, &g.afterCloser // after has the closer and its dependents
	queued.clear()
	after.clear()
	queue := graph.MinHeap{g.position[p.opener]}
	for candidates := 1; candidates > 0; {
		n := g.order[queue.Take()]
		if !after.has(n) {
			candidates--
			p.inside = append(p.inside, n)
		}
		visited += len(g.downstream[n])
		for _, d := range g.downstream[n] {
			if queued.add(d) {
				heap.Push(&queue, g.position[d])
				candidates++
			}
			if (after.has(n) || d == p.closer) && after.add(d) {
				candidates--
			}
		}
	}
	p.inside = p.inside[1:] // without the opener
	return visited
}

// enclose makes the closer depend on each resource inside. Direct dependencies keep that order in any selection.
func (g *pairing) enclose(p *pair) {
	closer := &g.Resources[p.closer]
	has := map[int]bool{}
	for _, e := range closer.Upstream {
		has[e.On] = true
	}
	closer.Upstream = slices.Grow(closer.Upstream, len(p.inside))
	for _, n := range p.inside {
		if g.Resources[n].Type == model.FactType {
			closer.Pair.Facts = append(closer.Pair.Facts, g.IDs[n])
		} else {
			closer.Pair.Inside, g.Resources[n].IsInsidePair = append(closer.Pair.Inside, g.IDs[n]), true
		}
		if !has[n] {
			closer.Upstream = append(closer.Upstream, model.Edge{On: n, By: model.ByPair})
		}
	}
}

// shareFacts makes the opener wait for the unread facts of its closer, which must be able to run once the opener starts.
func (g *pairing) shareFacts(p *pair) {
	opener := &g.Resources[p.opener]
	own, openerWaits := opener.Spec.(*model.Waiting)
	if openerWaits {
		own.LacksUndo = false
	}
	closer, closerWaits := g.Resources[p.closer].Spec.(*model.Waiting)
	if !closerWaits {
		return
	}
	closer.LacksUndo = false
	at := slices.IndexFunc(closer.Facts, func(id string) bool { return slices.Contains(opener.Pair.Facts, id) })
	switch {
	case at >= 0:
		g.refuse(p, "it uses "+closer.Facts[at]+", which is read only after "+opener.ID()+" has succeeded, so it could not clean up after a failure",
			"let the command read that value itself, or give a fixed name to what is opened")
	case openerWaits:
		own.Facts = append(own.Facts, closer.Facts...)
	case opener.Off == nil:
		opener.Spec = &model.Waiting{
			Facts: slices.Clone(closer.Facts), Surroundings: opener.Spec.About().Shown.Surroundings,
		}
		if opener.Guards != nil {
			// The placeholder runs no guards. The load after the facts are read restores them.
			opener.Guards.Inherited = nil
		}
	}
}

// admitOpenings spends the budget for listLateOpenings and for both sorts of its wishes, and reports whether it suffices.
// Spending it in advance makes a refusal quick.
func (g *pairing) admitOpenings() bool {
	for _, p := range g.pairs {
		edges := 0
		for _, n := range p.inside {
			edges += len(g.Resources[n].Upstream)
		}
		if !g.sink.Spend(p.pos, budget.PairSteps, 2*edges) {
			return false
		}
	}
	return true
}

// listLateOpenings returns the wishes that each opener follows the other dependencies of its inside. The pair is then open
// for a shorter time, and the opener knows their results.
func (g *pairing) listLateOpenings() (wishes [][2]int) {
	isOpener := make([]bool, len(g.Resources))
	for _, p := range g.pairs {
		isOpener[p.opener] = true
	}
	for _, p := range g.pairs {
		g.seen.clear()
		for _, n := range p.inside {
			g.seen.add(n)
			for _, e := range g.Resources[n].Upstream {
				if g.seen.add(e.On) && !isOpener[e.On] { // two openers would wish to follow each other
					wishes = append(wishes, [2]int{p.opener, e.On})
				}
			}
		}
	}
	return wishes
}

// listReverseClosings returns the wishes that pairs which share a resource close in the reverse order of their openers.
func (g *pairing) listReverseClosings() (wishes [][2]int) {
	byOpener := func(a, b *pair) int { return g.position[a.opener] - g.position[b.opener] }
	innermost := make([]*pair, len(g.Resources)) // by resource
	for _, p := range slices.SortedFunc(slices.Values(g.pairs), byOpener) {
		for _, n := range p.inside {
			if outer := innermost[n]; outer != nil {
				wishes = append(wishes, [2]int{outer.closer, p.closer})
			}
			innermost[n] = p
		}
	}
	return wishes
}
