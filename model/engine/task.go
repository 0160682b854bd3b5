package engine

import (
	"path"
	"slices"

	"github.com/settle-cm/settle/model"
)

// task returns the task for a resource whose upstream has ended.
func (w *walk) task(n int) Task {
	r := &w.m.Resources[n]
	t := Task{Resource: r, Index: n, ID: w.results[n].ID, Recorded: w.opts.RemembersState, now: w.opts.Now, walk: w}
	for _, e := range r.Upstream {
		o := &w.results[e.On]
		switch {
		case !e.Refresh:
		case o.Refreshes == model.Yes:
			t.Ask.RefreshedBy = append(t.Ask.RefreshedBy, o.ID)
		case o.Refreshes == model.Maybe && t.MayBy == "":
			t.MayBy = o.ID
		}
	}
	t.Ask.RefreshedBy = slices.Compact(t.Ask.RefreshedBy) // the steps of an undo share ids
	w.inherit(n)
	w.lookAhead(n, &t)
	if first := w.nodes[n].ignored; first >= 0 {
		t.Ignored = w.results[first].ID
	}
	if first := w.nodes[n].failedTurn; first >= 0 {
		t.failedTurn = w.results[first].ID
	}
	t.Ask.ID = t.ID
	if !r.Removal {
		t.Ask.Owed = w.plan.Memory.OwedTo(r)
	}
	if p := w.nodes[n].peer; p != nil {
		t.Ask.Peers = p.list
	}
	t.Ask.Unfinished = w.recallUnfinished(n)
	t.Ask.LastState = w.recallLastState(n)
	t.Ask.SkipGuards, t.Ask.Probe = w.opts.SkipGuards, w.opts.Probe
	t.Ask.Acted, t.Ask.RemembersState = w.acted-w.actedOf[r.Type], w.opts.RemembersState
	t.Ask.Early = t.Upstream != ""
	switch {
	case len(t.Ask.RefreshedBy) > 0 || len(t.Ask.Owed) > 0:
		t.Ask.Refresh = model.Yes
	case t.MayBy != "":
		t.Ask.Refresh = model.Maybe
	}
	t.Ask.Restart = w.restarts(r, t.Ask.Owed)
	t.follows, t.failure = w.past.changed || w.running+w.watching > 0, w.past.failure
	if w.opts.Jobs == 1 { // only then the order of the manifest is that of the apply
		t.earlier = w.past.unseen
	}
	t.Stray = w.findStray(r, t.Ask.Owed)
	return t
}

// restarts reports whether a refresh of a resource comes, or may come, through restart_on. An
// owed one counts also when its publisher is not known any more: a restart covers a reload.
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

// lookAhead tells a task of a preview which resources are going to act before it.
func (w *walk) lookAhead(n int, t *Task) {
	node := &w.nodes[n]
	if t.Follows = node.pending >= 0; t.Follows || w.removals {
		t.Ask.Ahead = w.outcomes.Foresight()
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

// nameMaker tells a task which due resource is likeliest to make what it lacks. direct are the due resources that it
// waits for, and pendingAny is as in node.
func (w *walk) nameMaker(t *Task, pendingAny int, direct []*model.Resource) {
	if pendingAny >= 0 && onlyRuns(t.Resource) { // its software is often upstream of its files only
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

// findMaker returns the first resource that is going to write a file which r reads. Without one it
// returns the first such publisher, whose subscription takes the place of that edge.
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

// mayMake reports whether a publisher may make a thing that a subscriber lacks: its definition, and not
// its configuration.
func mayMake(publisher, r *model.Resource) bool {
	return !onlyRuns(r) || slices.ContainsFunc(publisher.Objects, func(c model.Claim) bool {
		return slices.Contains(r.Footprint.Definitions, path.Base(c.Name))
	})
}

// findStray returns a live process of the resource, or of a publisher that owes
// it a refresh. Such a publisher may not be part of this run: not selected, off,
// or gone. What its process changes is yet to come, so the refresh has to wait.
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

// inherit finds for n the first resource upstream that is going to run before it,
// and the first whose failure is ignored. Neighbours have their own answers already.
func (w *walk) inherit(n int) {
	to := &w.nodes[n]
	for _, e := range w.m.Resources[n].Upstream {
		on, o := &w.nodes[e.On], &w.results[e.On]
		if w.m.Resources[e.On].Removal && !w.m.Resources[n].Removal { // it follows every resource, and passes on only its own change
			on = &node{pending: -1, pendingAny: -1, ignored: -1, independent: on.independent}
		}
		setFirst(&to.pending, e.On, on.pending, o.Pending)
		setFirst(&to.pendingAny, e.On, on.pendingAny, o.Pending && !on.independent)
		setFirst(&to.ignored, e.On, on.ignored, o.Ignored)
	}
	for _, turn := range to.turns {
		on, o := &w.nodes[turn], &w.results[turn]
		setFirst(&to.pending, turn, on.pending, o.Pending)
		setFirst(&to.pendingAny, turn, on.pendingAny, o.Pending && !on.independent)
		if !w.m.Resources[n].Removal { // which takes a turn after every resource
			setFirst(&to.failedTurn, turn, on.failedTurn, o.Status == model.Failed || o.Status == model.Skipped)
		}
	}
}

// setFirst sets first, unless it is set already: to the neighbour on where the
// claim holds for it, else to the one that on has found upstream.
func setFirst(first *int, on, further int, holds bool) {
	switch {
	case *first >= 0:
	case holds:
		*first = on
	default:
		*first = further
	}
}

// takeTurns adds the waits of turns. A resource of the manifest does not become uncertain by a
// removal that it merely follows.
func (w *walk) takeTurns() {
	wait := func(n, before int, inherits bool) {
		w.nodes[n].waits++
		w.nodes[before].downstream = append(w.nodes[before].downstream, n)
		if inherits {
			w.nodes[n].turns = append(w.nodes[n].turns, before)
		}
	}
	for n, before := range turnsOfOwners(w.m, w.nodes) {
		wait(n, before, true)
	}
	for n, before := range turnsOfRemovals(w.m) {
		wait(n, before, w.m.Resources[n].Removal)
	}
}
