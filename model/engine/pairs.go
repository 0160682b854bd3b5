package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/settle-cm/settle/model"
)

// The loader has made each closer depend on the inside of its model.CommandPair. The engine adds the rest of `closes`: an opener
// looks ahead for work (opener.go), and a closer runs despite failures and signals (closer.go). Before an opener starts,
// the journal gets a refresh that is owed to its closer, so the next run finds the pair open after a kill.

// pairs indexes the pairs of one walk. It is empty for a manifest without `closes`.
type pairs struct {
	all      []*pair // in the order of their closers, so inner pairs come first
	of       map[*model.CommandPair]*pair
	around   map[int][]*pair // by resource, the pairs that it is inside
	position []int           // by resource, its position in Manifest.Order

	factUsers map[string][]int // see Manifest.MapFactUsers

	declared map[string]*model.Resource // see findDeclared
}

// pair is a model.CommandPair with the indexes of its selected resources.
type pair struct {
	*model.CommandPair
	opener int // -1 if it is not selected
	closer int
	inside []int
	ahead  []int               // see listAhead
	owed   []model.OwedRefresh // not empty while an earlier run's cleanup is outstanding

	isDeferred bool          // see defersCloser
	early      *model.Result // see recordEarlyClose
	shared     *sharedGuard  // nil until findUnopened needs it
}

// findPairs fills w.pairs, and adds the turns that make each opener's decision independent of the number of jobs.
func (w *walk) findPairs() {
	if !slices.ContainsFunc(w.m.Order, func(n int) bool { return w.m.Resources[n].Pair != nil }) {
		return
	}
	w.pairs = pairs{of: map[*model.CommandPair]*pair{}, around: map[int][]*pair{}, position: make([]int, len(w.nodes))}
	w.pairs.factUsers = w.m.MapFactUsers()
	index := make(map[string]int, len(w.nodes))
	for at, n := range w.m.Order {
		w.pairs.position[n] = at
		if !w.m.Resources[n].Removal {
			index[w.results[n].ID] = n
		}
		if w.m.Resources[n].IsCloser() { // the rest of its pair precedes it, and so is indexed
			w.addPair(n, index)
		}
	}
	seenBy := make([]*pair, len(w.nodes))
	for _, p := range w.pairs.all {
		if p.opener >= 0 && !w.nodes[p.opener].isOutside {
			p.ahead = w.listAhead(p, seenBy)
		}
	}
}

// addPair adds the pair of a closer. index maps ids to resources.
func (w *walk) addPair(closer int, index map[string]int) {
	r := &w.m.Resources[closer]
	p := &pair{CommandPair: r.Pair, opener: -1, closer: closer}
	p.owed = slices.DeleteFunc(w.plan.Memory.OwedTo(r), func(o model.OwedRefresh) bool { return !o.IsCleanup && o.By != p.Opener })
	if n, isSelected := index[p.Opener]; isSelected {
		p.opener = n
	}
	for _, id := range p.Inside {
		n, isSelected := index[id]
		if !isSelected {
			continue
		}
		if others := w.pairs.around[n]; others != nil { // pairs that share a resource close one after the other
			w.addTurn(closer, others[len(others)-1].closer, false)
		}
		p.inside = append(p.inside, n)
		w.pairs.around[n] = append(w.pairs.around[n], p)
	}
	w.pairs.all = append(w.pairs.all, p)
	w.pairs.of[r.Pair] = p
}

// listAhead returns, in run order, the resources that an opener checks for work: its inside, and the dependencies of the
// inside that cannot run before the opener, such as the steps of a second pair. The opener waits for all other dependencies.
// seenBy has the last pair that visited each resource; a map for each pair is too slow if many pairs share a step.
func (w *walk) listAhead(p *pair, seenBy []*pair) (ahead []int) {
	position := w.pairs.position
	seenBy[p.opener] = p
	for open := slices.Clone(p.inside); len(open) > 0; open = open[1:] {
		n := open[0]
		if _, isDone := w.plan.Done[w.results[n].ID]; isDone || seenBy[n] == p {
			continue
		}
		seenBy[n] = p
		if position[n] > position[p.opener] {
			w.addTurn(n, p.opener, false)
		} else if !w.nodes[n].isOutside {
			w.addTurn(p.opener, n, true)
			continue
		}
		ahead = append(ahead, n)
		if other := w.pairOf(n); other != nil && slices.Contains(w.pairs.around[n], p) {
			open = append(open, other.inside...) // their work makes n run, even if they follow p's closer
		}
		for _, e := range w.m.Resources[n].Upstream {
			open = append(open, e.On)
			if e.Refresh && position[e.On] > position[p.opener] && w.pairOf(e.On) != nil {
				open = append(open, w.pairOf(e.On).inside...) // their work opens that pair, which refreshes n
			}
		}
	}
	slices.SortFunc(ahead, func(a, b int) int { return cmp.Compare(position[a], position[b]) })
	return ahead
}

// pairOf returns the pair whose opener or closer is resource n, or nil.
func (w *walk) pairOf(n int) *pair { return w.pairs.of[w.m.Resources[n].Pair] }

// adaptToPairs returns the Node with the rules for an opener, a closer, or a resource inside.
func (w *walk) adaptToPairs(t Node) Node {
	if w.pairs.all == nil {
		return t
	}
	p := w.pairOf(t.Index)
	if p != nil && p.closer == t.Index {
		return w.adaptCloser(p, t)
	}
	for _, outer := range w.pairs.around[t.Index] {
		if outer.opener >= 0 && model.HasCause(w.results[outer.opener].Causes, model.CauseNotNeeded) {
			t.idleOpener = outer.Opener
		} else if t.unopened == nil {
			t.unopened = w.findUnopened(outer, &t)
		}
	}
	if p != nil {
		return w.adaptOpener(p, t)
	}
	return t
}

// withSpec returns a copy of r with another Spec, and without Resource.Guards. An `exec` keeps its own guards, which
// are part of its Spec.
func withSpec(r *model.Resource, spec model.Spec) *model.Resource {
	copied := *r
	copied.Spec, copied.Guards = spec, nil
	return &copied
}

func lacksFact(r *model.Resource) bool {
	_, waits := r.Spec.(*model.Waiting)
	return waits
}

// act calls Options.Act, within the rules of pairs. Workers call it.
func (w *walk) act(ctx context.Context, t Node) (model.Result, Rest) {
	if w.pairs.all == nil {
		return w.opts.Act(ctx, t)
	}
	if c, ok := t.Resource.Spec.(*closing); ok && c.isOpen {
		return w.actAsCloser(ctx, t, w.opts.Act)
	} else if ok && c.early != nil && t.Ask.Refresh.Due == model.No {
		return *c.early, nil
	}
	return w.actIfOpened(ctx, t)
}

// actIfOpened calls Options.Act, and fails a step that has work although its opener has not run.
func (w *walk) actIfOpened(ctx context.Context, t Node) (model.Result, Rest) {
	o, rest := w.opts.Act(ctx, t)
	if rest != nil && t.idleOpener != "" {
		return failed(t.Resource, o, errors.New("it became due only after "+t.idleOpener+" had found no work: apply again")), nil
	}
	if rest != nil && t.unopened != nil {
		return failed(t.Resource, o, t.unopened), nil
	}
	if t.unopened != nil && (o.Status == model.WouldRun || o.Status == model.WouldRefresh) {
		o.Fails = model.Yes
		o.Warn(t.unopened.Error())
	}
	if spec, ok := t.Resource.Spec.(*opening); ok && rest != nil {
		rest = w.closeFirst(spec, o, rest)
	}
	return o, rest
}
