package walk

import (
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/backup"
	"github.com/settle-cm/settle/cmd/internal/run/prune"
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
	stops      []model.Object              // of its last decision, as in model.Prospects
	closes     bool                        // the same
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
	if n < len(w.Input.Selected.Resources) {
		return nil
	}
	return w.removals[n-len(w.Input.Selected.Resources)]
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
		} else if t.How == model.TraceGone && t.Kind == model.ObjectMembership {
			traces = append(traces, t)
		}
	}
	return append(traces, model.Trace{Object: r.Of.Object, Part: r.Of.Part, How: model.TraceGone})
}

// Check asks the type whether the object is there, and whether it may go.
func (r *removal) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	switch {
	case r.Closes:
		return r.checkClosing(ctx, ask)
	case r.stopped != nil:
		return *r.stopped, nil
	case r.walk.ledger.IsDropped(r.Of.Key()):
		return model.Decision{Reason: "another resource has taken it over", Traces: r.gone()}, nil
	}
	ask.Departure = r.walk.describeDeparture(ctx, ask, r)
	d, err := r.Spec.Check(ctx, ask)
	r.stops, r.closes = d.Stops, d.Closes
	r.spareTwin(ctx, ask, &d)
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
		d.Reason = r.explain(ask)
		d.Causes = append(d.Causes, model.Cause{Kind: model.CauseRemoved, Object: r.Of.Object})
		d.Notes = slices.Concat(d.Notes, r.Notes)
		d.Leaves = append(d.Leaves, r.respell(d.Leaves)...)
	}
	return d, err
}

// respell returns the outcomes of a path, and of the remains of a killed run beside it, under their other names.
func (r *removal) respell(leaves []model.Outcome) (others []model.Outcome) {
	for _, spelling := range r.Spellings {
		for i, left := range leaves {
			switch {
			case i == 0:
				left.Name = spelling
			case filepath.Dir(left.Name) == filepath.Dir(leaves[0].Name):
				left.Name = filepath.Join(filepath.Dir(spelling), filepath.Base(left.Name))
			default:
				continue
			}
			others = append(others, left)
		}
	}
	return others
}

// explain returns why a removal acts. A plan lists it last, and so also says which resource it precedes.
func (r *removal) explain(ask model.Ask) string {
	reason := "no longer in the manifest"
	if _, condition, ok := strings.Cut(r.Of.Off, ": "); ok {
		reason = "its condition no longer holds: " + condition
	}
	if !strings.Contains(ask.ID, r.Of.Name) && !prune.IsAccess(r.Of.Creation) {
		reason = r.Of.String() + ": " + reason
	}
	if ask.Preview && r.Early.ID != "" {
		reason += "; goes before " + r.Early.ID
	}
	return reason
}

// spareTwin keeps the object if a declared resource finds one present that may be the same, or has not looked.
func (r *removal) spareTwin(ctx context.Context, ask model.Ask, d *model.Decision) {
	if r.Twin < 0 || !d.Act || d.KnowsSpellings && !r.walk.Manifest.Resources[r.Twin].Spec.About().Guarded {
		return
	}
	twin := &r.walk.Manifest.Resources[r.Twin]
	var found model.Decision
	if o := r.walk.resultOf(r.Twin); o != nil {
		found.Traces, found.Causes = o.Traces, o.Causes
	} else {
		found, _ = twin.Spec.Check(ctx, model.Ask{ID: twin.ID(), SkipGuards: ask.SkipGuards, IsAside: true}) // it reports the error itself
	}
	doubt := twin.ID() + " finds an object that settle has not created, which may be this one in another spelling"
	switch {
	case !d.KnowsSpellings && slices.ContainsFunc(found.Traces, func(t model.Trace) bool { return t.Kind == r.Of.Kind && t.How == model.TraceFound }):
	case model.KeepsForTwins.In(r.walk.Records.Options.Whole.Edition) && model.HasCause(found.Causes, model.CauseGuard) && len(found.Traces) == 0:
		doubt = twin.ID() + " is stopped by its guard, and may declare this object in another spelling"
	default:
		return
	}
	if r.walk.KeepsForTwin(r.Removal) {
		d.Keep = doubt
	} else {
		d.Notes = append(d.Notes, doubt+"; edition 3 keeps it")
	}
}

// askEarly returns the ask for a check of a removal before its turn, for another resource with this ask.
func (r *removal) askEarly(ask model.Ask) model.Ask {
	return model.Ask{ID: r.resource.ID(), SkipGuards: ask.SkipGuards, IsAside: true, Owner: ask.Owner, Preview: true, NeedsReversal: r.walk.opts.NeedsReversal}
}

// predict returns the decision of a removal before its turn, for another resource with this ask.
func (r *removal) predict(ctx context.Context, ask model.Ask) model.Decision {
	d, err := r.Check(ctx, r.askEarly(ask))
	d.Act = d.Act && err == nil // the removal reports the error
	return d
}

// Run removes the object.
func (r *removal) Run(ctx context.Context, stage model.Stage) (model.Effect, error) {
	effect, err := r.Spec.Run(ctx, stage)
	if r.Closes { // the record stays as it is
		return effect, err
	}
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
	if len(w.removals) == 0 || w.Input.PruneNow || !lacksPlace {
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
	_ = backup.SaveRecord(w.opts.BackupDir, w.Records.Options.Whole.Identity, c) // without it the file comes back as someone else's
}
