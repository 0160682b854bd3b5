package walk

import (
	"cmp"
	"context"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// This file has the two paths that exist only in a pass with removals: the steps of a removal, and the steps that a declared
// resource takes in addition to the steps in steps.go.

// act is Walk.act for a removal.
func (r *removal) act(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
	w := r.walk
	if r.early != nil {
		return *r.early, nil
	}
	r.prepare(ctx, &t)
	o, rest := w.checkNode(ctx, t, r.chooseAct())
	w.markPurgeMayRun(&t, &o)
	if r.delay(ctx, t.Ask, &o, rest != nil) {
		return o, nil
	}
	r.markMayRunForFact(&o)
	if rest == nil {
		return o, nil
	}
	if refused := w.admit(ctx, &t); refused != nil {
		return *refused, nil
	}
	return o, (&nodeRun{walk: w, node: t, checked: o, rest: rest}).work
}

// prepare is Walk.prepareAsk for a removal. It also replaces t.Resource, so that the engine calls removal.Check and
// removal.Run.
func (r *removal) prepare(ctx context.Context, t *engine.Node) {
	w := r.walk
	w.prepareAsk(t)
	t.Resource = &r.resource
	switch {
	case r.isPurge():
		t.Ask.Owner = w.treatUsersAsOwners(ctx, t.Ask, model.ObjectPath)
	case r.object().Kind == model.ObjectUser:
		t.Ask.Owner = w.treatUsersAsOwners(ctx, t.Ask, model.ObjectGroup)
	}
}

// attemptRemoval applies a removal.
func (t *nodeRun) attemptRemoval(ctx context.Context) {
	t.walk.recheckGuards(ctx, true)
	t.attempt(ctx)
	journalErr := t.oweRestarts()
	t.result.Stop = cmp.Or(t.result.Stop, journalErr)
}

// oweRestarts records in the journal that a removal's refreshes are restarts, because a later run cannot derive that from
// the manifest.
func (t *nodeRun) oweRestarts() error {
	if t.result.Status != model.Changed {
		return nil
	}
	w := t.walk
	var records []model.Record
	for _, id := range w.Schedule.ListRestarted(w.Schedule.RemovalAt(t.node.Index)) {
		records = append(records, model.Record{Kind: model.RecordOwed, ID: id, By: model.ByRestart, Run: w.run.Report().Run})
	}
	if records == nil {
		return nil
	}
	return w.opts.Engine.Journal.Append(records, false)
}

// attemptAmongRemovals applies a declared resource that may replace an orphan. It stops orphaned daemons and runs purges
// early if the resource needs that. If the resource fails, it restarts the daemons and restores the removed objects.
func (t *nodeRun) attemptAmongRemovals(ctx context.Context) {
	w := t.walk
	w.recheckGuards(ctx, false)
	stops := w.pruning.handover.stopBeforeAttempt(ctx, t)
	t.attempt(ctx)
	if w.pruning.handover.stopForRetry(ctx, t) {
		stops.areNeeded = true
		t.attempt(ctx)
	}
	t.retryAfterPurges(ctx)
	w.pruning.handover.resumeOrNote(ctx, t, stops)
	w.putBack(ctx, t.node.Index, &t.result)
}
