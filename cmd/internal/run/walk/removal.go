package walk

import (
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/backup"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
)

// removal is a removal of the schedule, with what the walk has learned of it. For a leftover it is
// also the Spec, which keeps an object that is in use and drops the record.
type removal struct {
	model.Spec
	*schedule.Removal
	walk     *Walk
	resource model.Resource

	inUse      string                      // why the object is still in use, as its check has found
	waits      string                      // the id of the failure that has put it off
	isAsked    bool                        // see findDaemons
	stopped    *model.Decision             // its decision before its unit was stopped for a successor
	wasStopped bool                        // a killed run has stopped its unit for a successor
	endsDaemon *bool                       // see hasDaemon
	predicted  *model.Decision             // see isLeaving
	early      *model.Result               // see retryAfterPurges
	undo       func(context.Context) error // as in model.Effect
}

func newRemoval(w *Walk, scheduled *schedule.Removal) *removal {
	r := &removal{Removal: scheduled, walk: w, resource: w.Manifest.Resources[scheduled.Index]}
	r.Spec = r.resource.Spec
	if r.Of != nil {
		r.resource.Spec = r
	}
	return r
}

// removalAt returns the removal with an index, or nil for a declared resource.
func (w *Walk) removalAt(n int) *removal {
	if n < len(w.Selected.Resources) {
		return nil
	}
	return w.removals[n-len(w.Selected.Resources)]
}

// wait returns the result of a removal that waits for a failure.
func (r *removal) wait(id, verb string) model.Result {
	r.waits = id
	return model.Result{ID: r.resource.ID(), Status: model.Skipped, RootCause: id, Reason: "its removal waits, because " + id + " " + verb}
}

// gone returns the traces of a finished removal, with those of the type's that hand something over.
func (r *removal) gone(ofType ...model.Trace) (traces []model.Trace) {
	for _, t := range ofType {
		if t.How == model.TracePassed {
			t.How = model.TraceCreated
			traces = append(traces, t)
		}
	}
	return append(traces, model.Trace{Object: r.Of.Object, Part: r.Of.Part, How: model.TraceGone})
}

// Check asks the type whether the object is there, and whether it may go.
func (r *removal) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	switch {
	case r.stopped != nil:
		return *r.stopped, nil
	case r.walk.ledger.IsDropped(r.Of.Key()):
		return model.Decision{Reason: "another resource has taken it over", Traces: r.gone()}, nil
	}
	d, err := r.Spec.Check(ctx, ask)
	if r.wasStopped && isGone(&d) { // the record has to stay while the unit may come back
		d.Act, d.Action = true, model.ActionRemove
	}
	traces := d.Traces
	d.Traces, d.LastState, r.inUse = nil, "", ""
	if err == nil && d.Act && d.Keep == "" {
		r.inUse, err = r.walk.findUse(ctx, ask, r)
		d.Keep = r.inUse
	}
	switch {
	case err != nil:
	case d.Keep != "":
		d = model.Decision{Keep: d.Keep, Reason: "kept: " + d.Keep, Warnings: d.Warnings, Notes: d.Notes}
	case isGone(&d):
		d.Reason, d.Traces = "is gone already", r.gone(traces...)
	case d.Act:
		d.Reason = "no longer in the manifest"
		if !strings.Contains(ask.ID, r.Of.Name) {
			d.Reason = r.Of.String() + ": " + d.Reason
		}
		d.Causes = append(d.Causes, model.Cause{Kind: model.CauseRemoved, Object: r.Of.Object})
		d.Notes = slices.Concat(d.Notes, r.Notes)
		for i := 0; len(d.Leaves) > 0 && i < len(r.Spellings); i++ {
			left := d.Leaves[0]
			left.Name = r.Spellings[i]
			d.Leaves = append(d.Leaves, left)
		}
	}
	return d, err
}

// predict returns the decision of a removal before its turn, for another resource with this ask.
func (r *removal) predict(ctx context.Context, ask model.Ask) model.Decision {
	// Acted counts by type, and -1 leaves the caches of the removal's type as they are.
	d, err := r.Check(ctx, model.Ask{ID: r.resource.ID(), SkipGuards: ask.SkipGuards, Acted: -1, Owner: ask.Owner, Preview: true, NeedsReversal: r.walk.opts.NeedsReversal})
	d.Act = d.Act && err == nil // the removal reports the error
	return d
}

// Run removes the object.
func (r *removal) Run(ctx context.Context, stage model.Stage) (model.Effect, error) {
	effect, err := r.Spec.Run(ctx, stage)
	if r.stopped != nil || r.wasStopped {
		effect.Began, effect.Unchanged = true, false
	}
	traces := effect.Traces
	effect.Traces, effect.LastState = nil, ""
	if err == nil && !effect.Unchanged {
		effect.Traces, effect.Reason, r.undo = r.gone(traces...), "", effect.Undo
	}
	return effect, err
}

// putBack brings back the objects that were removed for a resource which has failed, unless another
// replacement has the place by now.
func (w *Walk) putBack(ctx context.Context, failed int, o *model.Result) {
	lacksPlace := o.Status == model.Failed || o.Status == model.Interrupted || o.Stop != nil && o.Status != model.Changed
	if len(w.removals) == 0 || w.PruneNow || !lacksPlace {
		return
	}
	w.stopping.Lock()
	defer w.stopping.Unlock()
	hasActed := func(n int) bool { done := w.resultOf(n); return done != nil && done.Status == model.Changed }
	var back []string
	for _, n := range slices.Backward(w.Manifest.Order) {
		r := w.removalAt(n)
		if r == nil || r.undo == nil || !slices.Contains(r.Replacements, failed) || slices.ContainsFunc(r.Replacements, hasActed) {
			continue
		}
		if err := w.undoRemoval(ctx, r); err != nil {
			o.Warn(r.Of.String() + " was removed to make room, and is not back: " + err.Error())
		} else {
			r.waits, back = o.ID, append(back, r.Of.String())
		}
	}
	if len(back) > 0 {
		o.Notes = append(o.Notes, model.ListPaths(back)+" had to make room, and settle has put it back")
	}
}

// undoRemoval brings back the object of a leftover with its record, if it was removed.
func (w *Walk) undoRemoval(ctx context.Context, r *removal) error {
	undo := r.undo
	if undo == nil {
		return nil
	}
	r.undo = nil
	if err := undo(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	return w.ledger.Put(r.Of.Creation)
}

// backUpRecord lets settle restore put a record back together with its file.
func (w *Walk) backUpRecord(c *model.Creation) {
	_ = backup.SaveRecord(w.opts.BackupDir, w.Whole.Identity, c) // without it the file comes back as someone else's
}
