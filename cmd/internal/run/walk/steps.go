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
	if refused := w.refuseOwn(&t); refused != nil {
		return *refused, nil
	}

	w.prepare(ctx, &t)
	w.looks.noteCheck(t.Index)
	t.Ask.Batched = w.batches.take(ctx, t.Resource.Type, t.Index)
	o, rest := w.checkNode(ctx, t)
	if rest == nil {
		w.failOnWarnings(t.Resource, &o)
		w.confirm(t.Resource, &o)
	}
	w.doubtPurge(&t, &o)
	if w.putOff(ctx, &t, &o, rest != nil) {
		return o, nil
	}
	if rest != nil {
		if refused := w.admit(ctx, &t); refused != nil {
			return *refused, nil
		}
	}
	w.doubtForFact(&t, &o)
	w.handover.announce(ctx, &t, &o)
	w.putBack(ctx, t.Index, &o)
	if rest == nil {
		return o, nil
	}
	return o, (&turn{walk: w, task: t, checked: o, rest: rest}).work
}

// admit returns the result of a node that is due and must not begin, or nil.
func (w *Walk) admit(ctx context.Context, t *engine.Task) *model.Result {
	if waiting := w.putOffReboot(ctx, t); waiting != nil {
		return waiting
	}
	if t.Resource.Spec.About().Check {
		return nil
	}
	if err := w.run.PassGate(ctx); err != nil {
		return &model.Result{ID: t.ID, Status: model.NotReached, Stop: err}
	}
	return nil
}

// turn is a node that has to act.
type turn struct {
	walk    *Walk
	task    engine.Task
	checked model.Result
	rest    engine.Rest
	stage   model.Stage
	result  model.Result // of the last attempt
}

// work is the second half of the turn.
func (t *turn) work(ctx context.Context, stage model.Stage) model.Result {
	w := t.walk
	w.working.RLock()
	defer w.working.RUnlock()
	resume := w.batches.pause()
	defer resume()
	t.stage = stage

	t.superviseChange(ctx)
	w.askGuards(ctx, t.task.Resource.Removal)
	stops := w.handover.before(ctx, t)
	t.attempt(ctx)
	if w.handover.stopForRetry(ctx, t) {
		stops.areNeeded = true
		t.attempt(ctx)
	}
	t.retryAfterPurges(ctx)
	w.handover.after(ctx, t, stops)
	w.putBack(ctx, t.task.Index, &t.result)
	t.noteStaleFact()
	w.looks.noteResult(t.task.Index, &t.result)
	return t.result
}

// attempt lets the node act, between the records of what it creates.
func (t *turn) attempt(ctx context.Context) {
	w := t.walk
	step, isDescribed := t.describeChange(ctx)
	if !isDescribed {
		return
	}
	intent, err := w.ledger.Intend(t.task.Resource, &t.checked)
	if err != nil {
		t.result = model.Result{ID: t.task.ID, Stop: err}
		return
	}
	w.opts.Guards.Expire()
	t.result = t.rest(ctx, t.stage)
	w.failOnWarnings(t.task.Resource, &t.result)

	ledgerErr := w.ledger.Conclude(intent, &t.result)
	recorderErr := w.run.Recorder.Conclude(ctx, step, &t.result, len(t.checked.Traces))
	journalErr := t.oweRestarts()
	t.result.Stop = cmp.Or(t.result.Stop, ledgerErr, recorderErr, journalErr)
}

// oweRestarts records that the refreshes of a removal are restarts. A later run cannot tell that from the manifest.
func (t *turn) oweRestarts() error {
	w := t.walk
	r := w.Schedule.RemovalAt(t.task.Index)
	if r == nil || t.result.Status != model.Changed {
		return nil
	}
	var records []model.Record
	for _, id := range w.Schedule.ListRestarted(r) {
		records = append(records, model.Record{Kind: model.RecordOwed, ID: id, By: model.ByRestart, Run: w.run.Report().Run})
	}
	if records == nil {
		return nil
	}
	return w.opts.Engine.Journal.Append(records, false)
}

// noteStaleFact says that a fact was read before a resource that it requires has acted, as after a removal.
func (t *turn) noteStaleFact() {
	fact := t.walk.run.Project.Facts.RequiredBy[t.task.ID]
	if fact != "" && t.result.Status == model.Changed {
		t.note(fact + " was read before it acted; apply once more")
	}
}

func (t *turn) note(text string) { t.result.Notes = append(t.result.Notes, text) }

// waitUntilAlone waits for the other nodes that check or act, and lets no further node begin until end is called.
func (w *Walk) waitUntilAlone() (end func()) {
	w.working.RUnlock()
	w.working.Lock()
	return func() {
		w.working.Unlock()
		w.working.RLock()
	}
}

// prepare gives a task the answers of the run: who owns an object, and what a guard has said.
func (w *Walk) prepare(ctx context.Context, t *engine.Task) {
	t.Ask.Owner = w.owners[t.Resource.Type]
	t.Ask.Proof = w.ledger.FindProof
	t.Ask.NeedsReversal = w.run.NeedsReversal()
	if schedule.Purges(t.Resource) {
		typ := t.Resource.Type
		t.Ask.Owner = func(o model.Object) string { return w.Schedule.FindOwner(o, typ, true) }
	}
	if r := w.removalAt(t.Index); r != nil {
		t.Resource = &r.resource
		if r.object().Kind == model.ObjectUser {
			t.Ask.Owner = w.spareUsed(ctx, t.Ask, model.ObjectGroup)
		}
	}
	if w.kindOf(t.Index) == schedule.KindPurge {
		t.Ask.Owner = w.spareUsed(ctx, t.Ask, model.ObjectPath)
	}
	if w.opts.Guards != nil {
		t.Ask.Recall = w.opts.Guards.Recall
	}
}

// failOnWarnings makes a warning a failure of its resource, for --strict: dependents are skipped, and
// no subscriber is refreshed.
func (w *Walk) failOnWarnings(r *model.Resource, o *model.Result) {
	if !w.run.Strict || len(o.Warnings) == 0 || !hasSucceeded(o) {
		return
	}
	o.Status = model.Failed
	o.Ignored = r.IgnoreFailure
	o.Refreshes = model.No
	o.Reason = o.Warnings[0] + " (--strict)"
}

// confirm records the objects of a resource that need not act.
func (w *Walk) confirm(r *model.Resource, o *model.Result) {
	if o.Status == model.Stable && len(o.Traces) > 0 {
		o.Stop = w.ledger.Confirm(r, o.Traces)
	}
}
