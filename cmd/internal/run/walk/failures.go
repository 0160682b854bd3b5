package walk

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
)

// The walk knows which resources have failed, were skipped or are stopped by their guards. The schedule
// knows which removals such a resource delays.

// failure is a declared resource that has not succeeded, or in a plan may not.
type failure struct {
	index  int
	result *model.Result
}

// cause returns the id of the resource that has failed: a skip goes back to another resource.
func (f failure) cause() string { return cmp.Or(f.result.RootCause, f.result.ID) }

func hasFailed(o *model.Result) bool { return o.Status == model.Failed }

func willFail(o *model.Result) bool { return hasFailed(o) || (o.Pending && o.Fails == model.Yes) }

func mayFail(o *model.Result) bool { return o.Pending && o.Fails != model.No }

func isFailure(r *model.Resource, o *model.Result) bool {
	if r.Removal {
		return false
	}
	if o.Blocks() && o.Status != model.NotReached {
		return true
	}
	return mayFail(o) && !r.IgnoreFailure
}

// listFailures returns the failures so far. It leaves out what is held until a person applies.
func (w *Walk) listFailures() []failure {
	w.progress.mu.Lock()
	defer w.progress.mu.Unlock()
	awaitsSight := func(f failure) bool { return w.opts.Supervisor.AwaitsSight(f.cause()) }
	return slices.DeleteFunc(slices.Clone(w.progress.failures), awaitsSight)
}

// listForeseenFailures returns the failures that foreseeRest has found among the resources without a result.
func (w *Walk) listForeseenFailures() (failures []failure) {
	for n := range w.foreseen {
		o := &w.foreseen[n]
		if o.Status != model.Skipped && isFailure(w.node(n), o) && w.resultOf(n) == nil {
			failures = append(failures, failure{n, o})
		}
	}
	return failures
}

// findFailure returns the id of the first failure that delays a removal, or "". Skipped resources count,
// and those for which fails is true.
func (w *Walk) findFailure(r *removal, failures []failure, fails func(*model.Result) bool) string {
	for _, f := range failures {
		isSkipped := !f.result.Pending && !hasFailed(f.result)
		if !isSkipped && !fails(f.result) {
			continue
		}
		if w.Schedule.Delays(f.index, isSkipped, r.scheduled) {
			return f.cause()
		}
	}
	return ""
}

// isDelayed reports whether a failure so far delays a removal.
func (w *Walk) isDelayed(r *removal) bool { return w.findFailure(r, w.listFailures(), hasFailed) != "" }

// revealFailure turns the result of a resource into its foreseen failure, if that failure has made
// a removal wait and the resource was skipped for the removal.
func (w *Walk) revealFailure(n int, o *model.Result) {
	if o.Status != model.Skipped || o.RootCause != o.ID || w.foreseen == nil {
		return
	}
	foreseen := &w.foreseen[n]
	o.Status = model.Failed
	o.RootCause = ""
	o.Reason = foreseen.Reason
	o.NotPermitted = foreseen.NotPermitted
	if !hasFailed(foreseen) && len(foreseen.Warnings) > 0 {
		o.Reason = foreseen.Warnings[len(foreseen.Warnings)-1] // the obstacle
	}
}

// findSkippedEdit returns the id of the failure that keeps a resource of a removal's type from changing the content
// of its path, or "". The content may be what the departing object had.
func (w *Walk) findSkippedEdit(ctx context.Context, r *removal) string {
	if !model.WaitsForFailedEdits.In(w.whole.Edition) || r.object().Kind != model.ObjectPath {
		return ""
	}
	for _, f := range w.listFailures() {
		if f.result.Status != model.Skipped || f.result.RootCause == "" {
			continue
		}
		skipped := w.node(f.index)
		if skipped.Type != r.resource.Type || schedule.Purges(skipped) {
			continue
		}
		if w.hasEdit(ctx, f.index) {
			return f.result.RootCause
		}
	}
	return ""
}

// hasEdit reports whether a skipped resource would change a content. It probes each resource once.
func (w *Walk) hasEdit(ctx context.Context, n int) bool {
	answer, _ := w.skippedEdits.LoadOrStore(n, sync.OnceValue(func() bool {
		d, err := probe(ctx, w.node(n).Spec, model.Ask{ID: w.node(n).ID(), SkipGuards: true, Preview: true})
		if err != nil || len(d.Unread) > 0 {
			return false
		}
		return d.Act && d.Diff != ""
	}))
	return answer.(func() bool)()
}

// mayBeStopped reports whether a plan cannot tell that the onlyif of a resource is going to pass.
func mayBeStopped(o *model.Result) bool {
	isOnlyif := func(g model.GuardResult) bool { return g.Property == "onlyif" }
	return o.Status == model.MayRun && slices.ContainsFunc(o.Guards, isOnlyif)
}

// findStopped returns the id of the first resource whose onlyif delays a removal, or "".
func (w *Walk) findStopped(ctx context.Context, ask model.Ask, r *removal, isStopped func(*model.Result) bool) string {
	endsDaemon := func(on *schedule.Removal) bool { return w.handover.endsDaemon(ctx, ask, w.removalAt(on.Index)) }
	for _, n := range w.progress.listGuarded() {
		o := w.resultOf(n)
		if !isStopped(o) {
			continue
		}
		isRefreshed := len(o.RefreshedBy) > 0 || model.HasCause(o.Causes, model.CauseOwed)
		if w.Schedule.GuardDelays(n, isRefreshed, r.scheduled, endsDaemon) {
			return o.ID
		}
	}
	return ""
}
