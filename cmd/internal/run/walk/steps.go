package walk

import (
	"cmp"
	"context"

	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// act is the first half of the turn of a node, in a plan and in an apply. It returns the second
// half when the node has to act.
func (w *Walk) act(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
	w.working.RLock()
	defer w.working.RUnlock()
	if r := w.removalAt(t.Index); r != nil && r.early != nil {
		return *r.early, nil
	}
	if held := w.skipHeld(&t); held != nil {
		return *held, nil
	}
	w.prepare(ctx, &t)
	w.seen[t.Index] = w.changes.Load()
	o, rest := w.chooseAct(t.Index)(ctx, t)
	if rest == nil {
		w.failOnWarnings(t.Resource, &o)
		w.confirm(t.Resource, &o)
	}
	w.doubtPurge(&t, &o)
	if w.hold(ctx, &t, &o, rest != nil) || rest != nil && w.holdReboot(ctx, &t, &o) {
		return o, nil
	}
	if rest != nil && w.opts.PassGate != nil && !t.Resource.Spec.About().Check {
		if err := w.opts.PassGate(ctx); err != nil {
			return model.Result{ID: t.ID, Status: model.NotReached, Stop: err}, nil
		}
	}
	w.doubtForFact(&t, &o)
	w.announceStops(ctx, &t, &o)
	w.putBack(ctx, t.Index, &o)
	if rest == nil {
		return o, nil
	}
	return o, (&turn{Walk: w, Task: t, checked: o, rest: rest}).work
}

// turn is a node that has to act.
type turn struct {
	*Walk
	engine.Task
	checked model.Result
	rest    engine.Rest
	stage   model.Stage
	result  model.Result // of the last attempt

	needsPorts bool     // the departing daemons have had to stop for it
	stopped    []string // their names
}

// work is the second half of the turn.
func (t *turn) work(ctx context.Context, stage model.Stage) model.Result {
	t.working.RLock()
	defer t.working.RUnlock()
	t.stage = stage
	t.superviseChange(ctx)
	t.askGuards(ctx, t.Resource.Removal)
	t.stopDaemons(ctx)
	t.attempt(ctx)
	t.retryWithoutDaemons(ctx)
	t.retryAfterPurges(ctx)
	t.resumeDaemons(ctx)
	t.putBack(ctx, t.Index, &t.result)
	t.noteStaleFact()
	t.countChange()
	return t.result
}

// noteStaleFact says that a fact was read before a resource that it requires has acted, as after a removal.
func (t *turn) noteStaleFact() {
	if fact := t.opts.Facts.RequiredBy[t.ID]; fact != "" && t.result.Status == model.Changed {
		t.result.Notes = append(t.result.Notes, fact+" was read before it acted; apply once more")
	}
}

// attempt lets the node act, between the records of what it creates.
func (t *turn) attempt(ctx context.Context) {
	step, isDescribed := t.describeChange(ctx)
	if !isDescribed {
		return
	}
	intent, err := t.ledger.Intend(t.Resource, &t.checked)
	if err != nil {
		t.result = model.Result{ID: t.ID, Stop: err}
		return
	}
	t.opts.Guards.Expire()
	t.result = t.rest(ctx, t.stage)
	t.failOnWarnings(t.Resource, &t.result)
	t.result.Stop = cmp.Or(t.result.Stop, t.ledger.Conclude(intent, &t.result), t.opts.Recorder.Conclude(ctx, step, &t.result, len(t.checked.Traces)), t.oweRestarts())
}

// oweRestarts records that the refreshes of a removal are restarts. A later run cannot tell that from the manifest.
func (t *turn) oweRestarts() error {
	r := t.RemovalAt(t.Index)
	if r == nil || t.result.Status != model.Changed {
		return nil
	}
	var records []model.Record
	for _, id := range t.ListRestarted(r) {
		records = append(records, model.Record{Kind: model.RecordOwed, ID: id, By: model.ByRestart, Run: t.opts.RunID})
	}
	if records == nil {
		return nil
	}
	return t.opts.Journal.Append(records, false)
}

// prepare gives a task the answers of the run: who owns an object, and what a guard has said.
func (w *Walk) prepare(ctx context.Context, t *engine.Task) {
	t.Ask.Owner, t.Ask.Proof, t.Ask.NeedsReversal = w.owners[t.Resource.Type], w.ledger.FindProof, w.opts.NeedsReversal
	if schedule.Purges(t.Resource) {
		typ := t.Resource.Type
		t.Ask.Owner = func(o model.Object) string { return w.FindOwner(o, typ, true) }
	}
	if r := w.removalAt(t.Index); r != nil {
		t.Resource = &r.resource
	}
	if w.Nodes[t.Index].Kind == schedule.KindPurge {
		t.Ask.Owner = w.spareUsed(ctx, t.Ask)
	}
	if w.opts.Guards != nil {
		t.Ask.Recall = w.opts.Guards.Recall
	}
}

// failOnWarnings makes a warning a failure of its resource, for --strict: dependents are skipped, and
// no subscriber is refreshed.
func (w *Walk) failOnWarnings(r *model.Resource, o *model.Result) {
	if w.opts.Strict && len(o.Warnings) > 0 && (o.Status == model.Stable || o.Status == model.Changed) {
		o.Status, o.Ignored, o.Refreshes = model.Failed, r.IgnoreFailure, model.No
		o.Reason = o.Warnings[0] + " (--strict)"
	}
}

// confirm records the objects of a resource that need not act.
func (w *Walk) confirm(r *model.Resource, o *model.Result) {
	if o.Status == model.Stable && len(o.Traces) > 0 {
		o.Stop = w.ledger.Confirm(r, o.Traces)
	}
}

// doubtPurge makes a planned purge as uncertain as its directory, and as the facts that wait.
func (w *Walk) doubtPurge(t *engine.Task, o *model.Result) {
	if !schedule.Purges(t.Resource) {
		return
	}
	r := w.RemovalAt(t.Index)
	if o.Status == model.WouldRun && w.MayDeclareMore() || r != nil && w.resultOf(r.Dir).Status == model.MayRun && o.Status != model.Failed {
		o.Status, o.Refreshes = model.MayRun, model.Maybe
	}
}
