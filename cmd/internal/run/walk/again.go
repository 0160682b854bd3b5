package walk

import (
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// A guard (`onlyif`, `unless`) may read something that a later removal deletes, such as files from which its command builds
// a list. So the walk evaluates the guards before and after removals, and traverses the manifest again if a result changed.

// guardResults tracks the guard results of finished resources before and after removals. The ints are node indexes.
type guardResults struct {
	mu         sync.Mutex
	isRemoving bool         // the last node applied was a removal
	stopped    []int        // resources that their guards skipped before the current removals
	due        map[int]bool // resources that need a change because of a removal
}

// recheckGuards reevaluates the guards of finished resources whenever a sequence of removals starts or ends. It is called
// before each node of a pass with removals is applied, and after the last node.
func (w *Walk) recheckGuards(ctx context.Context, isRemoval bool) {
	g := &w.guards
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.isRemoving == isRemoval {
		return
	}
	g.isRemoving = isRemoval
	if isRemoval {
		g.stopped = w.listStopped(ctx)
		return
	}
	for _, n := range g.stopped {
		if !g.due[n] {
			g.due[n] = w.checkAgain(ctx, n).Act
		}
	}
}

// listStopped returns the finished resources that their guards would skip now.
func (w *Walk) listStopped(ctx context.Context) (stopped []int) {
	for n := range w.declared {
		if !w.mayBecomeDue(n) {
			continue
		}
		if model.HasCause(w.checkAgain(ctx, n).Causes, model.CauseGuard) {
			stopped = append(stopped, n)
		}
	}
	return stopped
}

// mayBecomeDue reports whether a removal could change the guard result of finished resource n: n was skipped by a guard, or
// is a guarded command that ran.
func (w *Walk) mayBecomeDue(n int) bool {
	r, o := w.node(n), w.resultOf(n)
	if o == nil || len(o.Guards) == 0 || w.isPartOfPair(n) {
		return false
	}
	if o.Blocks() || o.Ignored || schedule.Purges(r) {
		return false
	}
	return isStoppedByGuard(o) || len(r.Objects.Claims) == 0
}

// checkAgain reruns the Check of a finished resource. On error it returns the zero Decision.
func (w *Walk) checkAgain(ctx context.Context, n int) model.Decision {
	d, err := w.probeDeclared(ctx, n, w.askAfter(n, w.resultOf(n)))
	if err != nil {
		return model.Decision{}
	}
	return d
}

// walkAgain traverses the manifest a second time if a removal, or a package that was installed late, made a resource need a
// change. Rerunning only that resource is not enough, because a later resource may have to correct its result.
func (w *Walk) walkAgain(ctx context.Context) error {
	if w.hasStopped(ctx) {
		return nil
	}
	if w.isPlan {
		w.announceGuards()
		w.markOvertakersMayRun(ctx)
		return nil
	}
	if w.repeatsForRemovals(ctx) {
		return w.repeat(ctx, 0)
	}
	return w.repeatForPackages(ctx)
}

// repeatsForRemovals reports whether a removal made a resource need a change, and a second traversal is allowed.
func (w *Walk) repeatsForRemovals(ctx context.Context) bool {
	w.recheckGuards(ctx, false)
	due := w.listIDs(func(n int) bool { return w.guards.due[n] })
	if len(due) == 0 {
		return false
	}
	madeDue := "a removal has made " + model.ListPaths(due) + " due, "
	if w.hasBlockingResult() {
		w.noteRun(madeDue+"which the next apply runs", "")
		return false
	}
	if w.run.HasSavedPlan {
		w.noteRun(madeDue+"which the plan did not show", "apply once more")
		return false
	}
	if fact := w.run.Project.Facts.FindStale(ctx); fact != "" { // the manifest was loaded with the fact's old value
		w.noteRun(madeDue+"and "+fact+" has to be read again for that", "apply once more")
		return false
	}
	return true
}

// hasStopped reports whether a signal, an error or `fail_fast` ended the pass.
func (w *Walk) hasStopped(ctx context.Context) bool {
	if ctx.Err() != nil || w.hasDecision(func(o *model.Result) bool { return o.Status == model.NotReached }) {
		return true
	}
	return w.opts.Engine.FailFast && w.hasDecision(func(o *model.Result) bool { return hasFailed(o) && !o.Ignored })
}

func (w *Walk) hasBlockingResult() bool { return w.hasDecision((*model.Result).Blocks) }

func (w *Walk) hasDecision(matches func(*model.Result) bool) bool {
	for n := range w.Decisions {
		if matches(&w.Decisions[n]) {
			return true
		}
	}
	return false
}

// markRepeated marks the declared resources from index first on, and their dependents. It marks every opener, which
// runs again only if something inside its pair has work.
func (w *Walk) markRepeated(first int) []bool {
	marked := make([]bool, len(w.Decisions))
	for _, n := range w.Schedule.Manifest.Order {
		follows := slices.ContainsFunc(w.node(n).Upstream, func(e model.Edge) bool { return marked[e.On] })
		marked[n] = n < len(w.declared) && (n >= first || follows || w.node(n).IsOpener())
	}
	return marked
}

// repeat runs the resources selected by markRepeated, and their purges, a second time. Removals of orphans are not
// repeated. The manifest, its values and its templates are not reread, even if the first traversal changed them.
func (w *Walk) repeat(ctx context.Context, first int) error {
	done := w.listEnded()
	isRepeated := w.markRepeated(first)
	for n := range w.declared {
		id := w.declared[n].ID()
		delete(done, id)
		if !isRepeated[n] {
			done[id] = model.Result{ID: id, Status: model.Stable, Acted: w.Decisions[n].Acted}
		}
	}
	for _, r := range w.pruning.removals {
		if r.isPurge() && isRepeated[r.scheduled.Dir] {
			delete(done, r.resource.ID())
		}
		r.early = nil
	}

	second := &secondWalk{walk: w, shown: w.trackResults(ctx, w.opts.Engine.Watch), isMerged: map[int]bool{}}
	opts := w.opts.Engine
	opts.Jobs = 1
	opts.Act = abandonIfBlocked(second.act)
	opts.Skips = func(t *engine.Node) bool { return second.skipsCommand(t) || w.skipHeld(t) != nil }
	opts.Watch = engine.Watch{Output: second.shown.Output, CommandStarts: second.shown.CommandStarts, Finished: second.finish}
	results, err := engine.Run(ctx, w.makePlan(w.opts.Replay(), done), opts)
	for n := range results {
		if results[n].Status == model.NotReached && !w.Decisions[n].Acted && !second.isMerged[n] {
			second.finish(n, &results[n])
		}
	}
	return err
}

// secondWalk is the second traversal of the manifest. It displays only the nodes that are applied or do not succeed.
type secondWalk struct {
	walk     *Walk
	shown    engine.Watch
	isMerged map[int]bool // by node, whether Decisions includes a result of this traversal
}

func (s *secondWalk) act(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
	if s.skipsCommand(&t) {
		s.noteSkipped(&t)
		return model.Result{ID: t.ID, Status: model.Stable}, nil
	}
	t.Ask.Progress.IsRepeated = true
	o, rest := s.walk.act(ctx, t)
	if rest != nil {
		s.shown.Started(t.Index)
	}
	return o, rest
}

// skipsCommand reports whether t is an unguarded command that already ran in the first traversal and has no new refresh.
// Running it twice may do harm, as with a deployment that keeps the previous release.
func (s *secondWalk) skipsCommand(t *engine.Node) bool {
	first, about := &s.walk.Decisions[t.Index], t.Resource.Spec.About()
	switch {
	case !first.Acted, !about.Unconditional, t.Resource.Pair != nil:
		return false
	case t.Resource.IsGuarded(): // its role instance has a guard
		return false
	case about.Check: // read-only, and must test the second traversal's changes
		return false
	case hasFailed(first): // an ignored failure; its pending refresh is from the first traversal
		return len(t.Ask.Refresh.By) == 0
	}
	return t.Ask.Refresh.Due != model.Yes
}

// noteSkipped adds a note if a skipped command requires a resource that changed again, since the command may have to follow
// it, like a start after a stop.
func (s *secondWalk) noteSkipped(t *engine.Node) {
	for _, e := range t.Resource.Upstream {
		if on := &s.walk.Decisions[e.On]; s.isMerged[e.On] && on.Status == model.Changed {
			s.walk.alertRun(on.ID+" has changed in a second pass, and "+t.ID+", which requires it, has not run a second time",
				"apply once more if it has to; with subscribe it follows each change")
			return
		}
	}
}

func (s *secondWalk) finish(n int, o *model.Result) {
	w := s.walk
	s.isMerged[n] = w.mergeSecondResult(n, o)
	r := w.removalAt(n)
	endsMergedDir := r != nil && s.isMerged[r.scheduled.Dir] // a directory is displayed when its purge finishes
	if s.isMerged[n] || endsMergedDir {
		s.shown.Finished(n, &w.Decisions[n])
	}
}

// announceGuards adds a note to a plan that lists the resources whose guards the apply will reevaluate after removals.
func (w *Walk) announceGuards() {
	if len(w.pruning.removals) == 0 {
		return
	}
	precedesRemoval := map[int]bool{}
	isRemovalAhead := false
	for _, n := range slices.Backward(w.Schedule.Manifest.Order) {
		if w.node(n).Removal && w.resultOf(n).Pending {
			isRemovalAhead = true
		}
		precedesRemoval[n] = isRemovalAhead
	}
	ids := w.listIDs(func(n int) bool { return precedesRemoval[n] && w.mayBecomeDue(n) })
	if len(ids) > 0 {
		w.noteRun("after its removals, the apply asks the guards of "+model.ListPaths(ids)+" again",
			"if one is due then, it goes through the manifest once more")
	}
}

// listIDs returns the ids of the declared resources for which isChosen is true.
func (w *Walk) listIDs(isChosen func(n int) bool) (ids []string) {
	for n := range w.declared {
		if isChosen(n) {
			ids = append(ids, w.declared[n].ID())
		}
	}
	return ids
}
