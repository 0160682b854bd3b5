package engine

import (
	"path"
	"slices"

	"github.com/settle-cm/settle/model"
)

// newNode builds the Node for resource n, whose dependencies have finished.
func (w *walk) newNode(n int) Node {
	r := &w.m.Resources[n]
	t := Node{Resource: r, Index: n, ID: w.results[n].ID, Recorded: w.opts.RemembersState, now: w.opts.Now, walk: w}
	w.addRefreshes(&t)
	w.inherit(n)
	w.lookAhead(n, &t)
	if first := w.nodes[n].ignored; first >= 0 {
		t.Ignored = w.results[first].ID
	}
	if first := w.nodes[n].failedTurn; first >= 0 {
		t.failedTurn = w.results[first].ID
	}
	t.Ask.ID, t.Ask.Force = t.ID, w.opts.Forces(r)
	if !r.Removal {
		t.Ask.Refresh.Owed = w.plan.Memory.OwedTo(r)
	}
	if p := w.nodes[n].peer; p != nil {
		t.Ask.Peers = p.list
	}
	t.Ask.Last.Unfinished, t.Ask.Last.Replaced = w.recallUnfinished(n)
	t.Ask.Last.State = w.recallLastState(n)
	t.Ask.SkipGuards, t.Ask.AskHelpers = w.opts.SkipGuards, w.opts.AskHelpers
	t.Ask.Progress.Acted, t.Ask.RemembersState = w.acted-w.actedOf[r.Type], w.opts.RemembersState
	t.Ask.Planned.Early = t.Upstream != ""
	switch {
	case len(t.Ask.Refresh.By) > 0 || len(t.Ask.Refresh.Owed) > 0:
		t.Ask.Refresh.Due = model.Yes
	case t.MayBy != "":
		t.Ask.Refresh.Due = model.Maybe
	}
	t.Ask.Refresh.Restart = w.restarts(r, t.Ask.Refresh.Owed)
	t.follows, t.failure = w.past.changed || w.running+w.watching > 0, w.past.failure
	if w.opts.Jobs == 1 { // only with one job does the apply follow manifest order
		t.earlier = w.past.unseen
	}
	t.Stray = w.findStray(r, t.Ask.Refresh.Owed)
	t.failedIn = w.findFailedAttempt(n)
	_, t.IsStopped = w.findStoppingFailure(n)
	return w.adaptToPairs(t)
}

// addRefreshes adds to t the publishers that have refreshed it in this walk, or may do so.
func (w *walk) addRefreshes(t *Node) {
	for _, e := range t.Resource.Upstream {
		o := &w.results[e.On]
		switch {
		case !e.Refresh:
		case o.Refreshes == model.Yes:
			t.Ask.Refresh.By = append(t.Ask.Refresh.By, o.ID)
		case o.Refreshes == model.Maybe && t.MayBy == "":
			t.MayBy = o.ID
		}
	}
	t.Ask.Refresh.By = slices.Compact(t.Ask.Refresh.By) // rollback steps can share an id
	t.Ask.Refresh.Assumed = w.countAssumed(t.Resource, t.Ask.Refresh.By)
}

// recallLastState returns the stored state of resource n, including any update by a failed first try.
func (w *walk) recallLastState(n int) string {
	if s := w.nodes[n].setback; s != nil && s.result.Acted {
		return s.result.LastState
	}
	if w.findReplacingCall(n) != nil {
		return ""
	}
	return w.plan.Memory.LastStateOf(&w.m.Resources[n])
}

// restarts reports whether r is, or may be, refreshed through `restart_on`. A pending refresh from an earlier run also
// counts if its trigger is no longer known, because a restart covers a reload.
func (w *walk) restarts(r *model.Resource, owed []model.OwedRefresh) bool {
	if r.Restarts == nil {
		return slices.ContainsFunc(owed, func(o model.OwedRefresh) bool { return o.By == model.ByRestart })
	}
	return slices.ContainsFunc(r.Upstream, func(e model.Edge) bool {
		return w.results[e.On].Refreshes != model.No && r.Restarts[w.results[e.On].ID]
	}) || slices.ContainsFunc(owed, func(o model.OwedRefresh) bool {
		restarts, isKnown := r.Restarts[o.By]
		return restarts || !isKnown && o.By != model.ByHand
	})
}

// lookAhead fills in the fields of t that describe the changes planned before resource n. It matters only in a plan.
func (w *walk) lookAhead(n int, t *Node) {
	node := &w.nodes[n]
	if t.Follows = node.pending >= 0; t.Follows || w.removals {
		t.Ask.Planned.State = w.outcomes.PlannedState()
	}
	if !t.Follows {
		return
	}
	t.first = w.results[node.pending].ID
	if node.pendingAny >= 0 {
		t.unseen = w.results[node.pendingAny].ID
	}
	if t.Upstream = t.first; node.independent {
		t.Upstream = t.unseen
	}
	var direct []*model.Resource
	for _, e := range t.Resource.Upstream {
		if !w.results[e.On].Pending {
			continue
		}
		if t.awaited = append(t.awaited, w.results[e.On].ID); !w.nodes[e.On].independent {
			direct = append(direct, &w.m.Resources[e.On])
		}
	}
	w.nameMaker(t, node.pendingAny, direct)
}

// nameMaker sets t.maker to the resource most likely to create what t's resource is missing. direct lists the direct
// dependencies with planned changes; pendingAny is nodeState.pendingAny.
func (w *walk) nameMaker(t *Node, pendingAny int, direct []*model.Resource) {
	if pendingAny >= 0 && onlyRuns(t.Resource) { // a service often depends on its package only through its config files
		for _, earlier := range w.past.unseen {
			if rankMaker(t.Resource, earlier) == rankNamesake {
				direct = append(direct, earlier)
			}
		}
	}
	if t.maker = w.findMaker(t.Resource); t.maker == "" {
		t.maker = chooseMaker(t.Resource, direct)
	}
	if t.maker == "" && pendingAny >= 0 && rankMaker(t.Resource, &w.m.Resources[pendingAny]) == 0 {
		t.maker = chooseMaker(t.Resource, w.past.unseen)
	}
}

// findMaker returns the id of the first dependency that will write a file that r reads. Failing that, it returns the first
// resource that r subscribes to and that may create what r needs, because a subscription replaces the implied dependency.
func (w *walk) findMaker(r *model.Resource) (publisher string) {
	for _, e := range r.Upstream {
		switch o := &w.results[e.On]; {
		case !o.Pending:
		case e.By == model.BySource || e.By == model.ByInputs:
			return o.ID
		case e.Refresh && publisher == "" && mayMake(&w.m.Resources[e.On], r):
			publisher = o.ID
		}
	}
	return publisher
}

// mayMake reports whether publisher, which r subscribes to, may create something that r is missing. If r is a service, only
// its unit file counts, not its configuration.
func mayMake(publisher, r *model.Resource) bool {
	return !onlyRuns(r) || slices.ContainsFunc(publisher.Objects.Claims, func(c model.Claim) bool {
		return slices.Contains(r.Objects.Definitions, path.Base(c.Name))
	})
}

// findStray returns a process from an earlier run that is still alive and belongs to r, or to a resource that triggered one
// of r's pending refreshes. That resource may be unselected, disabled or deleted in this run. Its process may still make
// changes, so the refresh must wait.
func (w *walk) findStray(r *model.Resource, owed []model.OwedRefresh) *model.StrayProcess {
	if w.opts.FindStray == nil || len(w.plan.Memory.Strays) == 0 {
		return nil
	}
	own, ok := w.plan.Memory.StrayOf(r)
	for i := -1; i < len(owed); i++ {
		if i >= 0 {
			own, ok = w.plan.Memory.Strays[owed[i].By]
		}
		if !ok {
			continue
		}
		if p, runs := w.opts.FindStray(own); runs {
			own.Process = p
			return &own
		}
	}
	return nil
}

// inherit propagates state to resource n from its direct dependencies, such as the first upstream resource with a planned
// change and the first ignored failure. The dependencies were processed already, so no recursion is needed.
func (w *walk) inherit(n int) {
	to := &w.nodes[n]
	for _, e := range w.m.Resources[n].Upstream {
		on, o := &w.nodes[e.On], &w.results[e.On]
		if w.m.Resources[e.On].Removal && !w.m.Resources[n].Removal { // a removal runs after all resources, so propagate only its own change
			on = &nodeState{pending: -1, pendingAny: -1, ignored: -1, independent: on.independent}
		}
		setFirst(&to.pending, e.On, on.pending, o.Pending)
		setFirst(&to.pendingAny, e.On, on.pendingAny, o.Pending && !on.independent)
		setFirst(&to.ignored, e.On, on.ignored, o.Ignored)
	}
	for _, turn := range to.turns {
		on, o := &w.nodes[turn], &w.results[turn]
		setFirst(&to.pending, turn, on.pending, o.Pending)
		setFirst(&to.pendingAny, turn, on.pendingAny, o.Pending && !on.independent)
		if !w.m.Resources[n].Removal { // a removal is ordered after every resource
			setFirst(&to.failedTurn, turn, on.failedTurn, o.Status == model.Failed || o.Status == model.Skipped)
		}
	}
}

// setFirst sets *first if it is still unset (negative): to the dependency on if holds is true, otherwise to further, the
// value that on inherited.
func setFirst(first *int, on, further int, holds bool) {
	switch {
	case *first >= 0:
	case holds:
		*first = on
	default:
		*first = further
	}
}

// takeTurns adds the ordering-only constraints to the graph. Being ordered after a removal does not make the plan of a
// declared resource uncertain.
func (w *walk) takeTurns() {
	for n, before := range turnsOfOwners(w.m, w.nodes) {
		w.addTurn(n, before, true)
	}
	for _, n := range w.m.Order {
		for _, c := range w.creators[n] { // with several jobs, the `file` could otherwise come first
			w.addTurn(n, c.command, false)
		}
	}
	for n, before := range turnsOfRemovals(w.m) {
		w.addTurn(n, before, w.m.Resources[n].Removal)
	}
}

// addTurn makes resource n wait for another, which must precede it in Manifest.Order. With inherits, a planned change of
// that resource makes the plan of n uncertain.
func (w *walk) addTurn(n, before int, inherits bool) {
	w.nodes[n].waits++
	w.nodes[before].downstream = append(w.nodes[before].downstream, n)
	if inherits {
		w.nodes[n].turns = append(w.nodes[n].turns, before)
	}
}
