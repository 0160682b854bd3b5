package walk

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// hold reports whether a checked removal has to wait, because a declared resource has failed, is
// known to fail later, or is stopped by its guard. It then replaces the result.
func (w *Walk) hold(ctx context.Context, t *engine.Task, o *model.Result, hasWork bool) bool {
	r := w.removalAt(t.Index)
	if r == nil || r.Closes {
		return false
	}
	if o.Stop != nil && r.inUse != "" { // a saved plan accepts that an object in use stays
		o.Status, o.Stop = model.Stable, nil
	}
	if !hasWork && !o.Pending && o.Stop == nil || w.isReplaced(r) {
		return false
	}
	w.opts.Supervisor.NoteRemoval(ctx, r.findObject(), o)
	if w.holdOverLimit(ctx, t.Ask, o) {
		return true
	}
	if r.closes && prune.IsAccess(r.Of.Creation) {
		return w.holdAccess(ctx, t, r, o)
	}
	return w.holdForTrouble(ctx, t, r, o)
}

// findObject returns what has left the manifest. A purge has no such object.
func (r *removal) findObject() model.Object {
	if r.Of == nil {
		return model.Object{}
	}
	return r.Of.Object
}

func (w *Walk) holdForTrouble(ctx context.Context, t *engine.Task, r *removal, o *model.Result) bool {
	return w.holdUndone(r, o) || !w.Input.PruneNow && w.holdForFailures(ctx, t, r, o) || w.holdForChecks(ctx, r, o)
}

func (w *Walk) holdForFailures(ctx context.Context, t *engine.Task, r *removal, o *model.Result) bool {
	if id, verb := w.findHolder(ctx, t.Ask, r); id != "" {
		*o = r.wait(id, verb)
		return true
	}
	if o.Status == model.WouldRun {
		w.doubtRemoval(ctx, t.Ask, r, o)
	}
	return false
}

// doubtForFact makes a planned removal uncertain while a resource that waits for a fact may have its object.
func (w *Walk) doubtForFact(t *engine.Task, o *model.Result) {
	if r := w.RemovalAt(t.Index); r != nil && r.Of != nil && !r.Closes && o.Status == model.WouldRun && w.MayDeclareAgain(r) {
		o.Status, o.Refreshes, o.Reason = model.MayRun, model.Maybe, "will be removed, unless a resource that waits for a fact has it: "+r.Of.String()
	}
}

// findHolder returns the id of the resource for which a removal has to wait, or "", and what has happened to it.
func (w *Walk) findHolder(ctx context.Context, ask model.Ask, r *removal) (id, verb string) {
	if id = cmp.Or(w.findFailure(r, w.listFailures(), hasFailed), w.findSkippedEdit(ctx, r)); id != "" {
		return id, "has failed"
	}
	if id = w.findStopped(ctx, ask, r, prune.IsStopped); id != "" || !r.IsFollowed {
		return id, "is stopped by its onlyif"
	}
	return w.findFailure(r, w.lookAhead(ctx, ask.SkipGuards), willFail), "would fail"
}

// findSkippedEdit returns the id of the failure that keeps a resource of a removal's type from changing the content
// of its path, or "". The content may be what the departing object had. It is "" before edition 3.
func (w *Walk) findSkippedEdit(ctx context.Context, r *removal) string {
	if !model.WaitsForFailedEdits.In(w.Records.Options.Whole.Edition) || r.Of == nil || r.Of.Kind != model.ObjectPath {
		return ""
	}
	for _, f := range w.listFailures() {
		skipped := &w.Manifest.Resources[f.index]
		if f.Status != model.Skipped || f.RootCause == "" || skipped.Type != r.resource.Type || schedule.Purges(skipped) {
			continue
		}
		hasDiff, _ := w.skippedEdits.LoadOrStore(f.index, sync.OnceValue(func() bool {
			d, err := skipped.Spec.Check(ctx, model.Ask{ID: f.ID, SkipGuards: true, IsAside: true, Preview: true})
			return err == nil && d.Act && d.Diff != "" && len(d.Unread) == 0
		}))
		if hasDiff.(func() bool)() {
			return f.RootCause
		}
	}
	return ""
}

// doubtRemoval makes a planned removal uncertain if a resource may hold it.
func (w *Walk) doubtRemoval(ctx context.Context, ask model.Ask, r *removal, o *model.Result) {
	id, verb := w.findFailure(r, w.listFailures(), mayFail), "fails"
	if id == "" {
		id, verb = w.findStopped(ctx, ask, r, mayBeStopped), "is stopped by its onlyif"
	}
	if id != "" {
		o.Status, o.Refreshes, o.Reason = model.MayRun, model.Maybe, "will be removed, unless "+id+" "+verb
		o.Causes = append(o.Causes, model.Cause{Kind: model.CauseUpstream, Object: model.Object{Kind: model.ObjectResource, Name: id}})
	}
}

func hasFailed(o *model.Result) bool { return o.Status == model.Failed }

func willFail(o *model.Result) bool { return hasFailed(o) || o.Pending && o.Fails == model.Yes }

func mayFail(o *model.Result) bool { return o.Pending && o.Fails != model.No }

// failure is a declared resource that has not succeeded, or may not.
type failure struct {
	index int
	*model.Result
}

func isFailure(r *model.Resource, o *model.Result) bool {
	return !r.Removal && (o.Blocks() && o.Status != model.NotReached || mayFail(o) && !r.IgnoreFailure)
}

func (w *Walk) listFailures() []failure {
	w.ended.Lock()
	defer w.ended.Unlock()
	return slices.DeleteFunc(slices.Clone(w.failures), func(f failure) bool { return w.opts.Supervisor.AwaitsSight(cmp.Or(f.RootCause, f.ID)) })
}

// findFailure returns the id of the first failure that keeps a removal from acting, or "".
func (w *Walk) findFailure(r *removal, failures []failure, fails func(*model.Result) bool) string {
	for _, f := range failures {
		isSkipped := !f.Pending && !hasFailed(f.Result)
		if (isSkipped || fails(f.Result)) && w.Delays(f.index, isSkipped, r.Removal) {
			return cmp.Or(f.RootCause, f.ID)
		}
	}
	return ""
}

// isReplaced reports whether the transaction of a declared package has taken the package of a removal
// along. The removal then only reports that.
func (w *Walk) isReplaced(r *removal) bool {
	if r.Of == nil || r.Of.Kind != model.ObjectPackage {
		return false
	}
	return slices.ContainsFunc(r.Successors, func(n int) bool {
		o := w.resultOf(n)
		return o != nil && !o.Blocks() && o.Change.Shared != nil && slices.Contains(o.Change.Shared.Removes, r.Of.Object)
	})
}

// lookAhead returns the failures among the resources that the walk has yet to reach. The first
// removal that asks makes a plan of them.
func (w *Walk) lookAhead(ctx context.Context, skipGuards bool) (failures []failure) {
	if w.foreseen == nil {
		preview := func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
			w.prepare(ctx, &t)
			return engine.Preview(ctx, t)
		}
		plan := &model.Plan{Manifest: w.Manifest, Whole: w.Records.Options.Whole, Memory: w.opts.Memory, Done: w.listEnded()}
		w.foreseen = Foresee(ctx, plan, engine.Options{Act: preview, SkipGuards: skipGuards})
	}
	for n := range w.foreseen {
		if o := &w.foreseen[n]; o.Status != model.Skipped && isFailure(&w.Manifest.Resources[n], o) && w.resultOf(n) == nil {
			failures = append(failures, failure{n, o})
		}
	}
	return failures
}

// listEnded returns Plan.Done for a further walk of the nodes. Their refreshes belong to this walk, and are left out.
func (w *Walk) listEnded() map[string]model.Result {
	w.ended.Lock()
	defer w.ended.Unlock()
	done := map[string]model.Result{}
	for id, o := range w.Input.Done { // the walk may not have passed it yet
		if o.Status == model.Stable || o.Status == model.Changed {
			done[id] = model.Result{ID: id, Status: model.Stable, Acted: o.Acted}
		}
	}
	for _, o := range w.results {
		switch {
		case o == nil || o.Pending:
		case o.Blocks():
			done[o.ID] = model.Result{ID: o.ID, Status: model.Skipped, Acted: o.Acted}
		default:
			done[o.ID] = model.Result{ID: o.ID, Status: model.Stable, Acted: o.Acted}
		}
	}
	return done
}

// revealFailure turns the result of a resource into its foreseen failure, if that failure has made
// a removal wait and the resource was skipped for it.
func (w *Walk) revealFailure(n int, o *model.Result) {
	if o.Status != model.Skipped || o.RootCause != o.ID || w.foreseen == nil {
		return
	}
	foreseen := &w.foreseen[n]
	o.Status, o.RootCause, o.Reason, o.NotPermitted = model.Failed, "", foreseen.Reason, foreseen.NotPermitted
	if last := len(foreseen.Warnings) - 1; !hasFailed(foreseen) && last >= 0 {
		o.Reason = foreseen.Warnings[last] // the obstacle
	}
}
