package walk

import (
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
)

// removal is a removal, a closing or a purge of the schedule, with what the walk has learned of it. Except for
// a purge it is also the Spec of its node: it asks the step of the type, and adds the rules and the record.
type removal struct {
	walk      *Walk
	scheduled *schedule.Removal
	left      *prune.Leftover // nil for a purge
	ofType    model.Spec
	resource  model.Resource // its node

	kept    prune.Stay // why its last check has kept the object
	waiting prune.Stay // the failure or check that has put it off

	stops      []model.Object // Prospects.Stops of its last check
	endsLogins bool           // Prospects.Closes of its last check
	keepsGate  bool           // Prospects.KeepsGate of its last check

	daemon    daemon
	predicted *model.Decision             // see isLeaving
	early     *model.Result               // see retryAfterPurges
	undo      func(context.Context) error // as in model.Effect
}

func newRemoval(w *Walk, scheduled *schedule.Removal) *removal {
	node := w.node(scheduled.Index)
	r := &removal{walk: w, scheduled: scheduled, left: scheduled.Of, ofType: node.Spec, resource: *node}
	if !r.isPurge() {
		r.resource.Spec = r
	}
	return r
}

// removalAt returns the removal of a node, or nil for a declared resource.
func (w *Walk) removalAt(n int) *removal {
	if n < len(w.declared) {
		return nil
	}
	return w.removals[n-len(w.declared)]
}

// removalOf returns the removal of a leftover, or nil when this pass has none.
func (w *Walk) removalOf(l *prune.Leftover) *removal {
	scheduled := w.Schedule.RemovalOf(l)
	if scheduled == nil {
		return nil
	}
	return w.removalAt(scheduled.Index)
}

func (r *removal) isPurge() bool { return r.left == nil }

func (r *removal) isClosing() bool { return r.scheduled.Closes }

// object returns what has left the manifest. A purge has no such object.
func (r *removal) object() model.Object {
	if r.isPurge() {
		return model.Object{}
	}
	return r.left.Object
}

// result returns nil before the removal has ended.
func (r *removal) result() *model.Result { return r.walk.resultOf(r.scheduled.Index) }

// wait notes why the removal waits, and returns its result.
func (r *removal) wait(stay prune.Stay) model.Result {
	r.waiting = stay
	return model.Result{ID: r.resource.ID(), Status: model.Skipped, RootCause: stay.ID, Reason: stay.Text}
}

// About returns the facts of the type's step.
func (r *removal) About() model.About { return r.ofType.About() }

// Check asks the type whether the object is there, and the rules of stay.go whether it is kept.
func (r *removal) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	switch {
	case r.isClosing():
		return r.checkClosing(ctx, ask)
	case r.daemon.beforeStop != nil:
		return *r.daemon.beforeStop, nil
	case r.walk.ledger.IsDropped(r.left.Key()):
		return model.Decision{Reason: "another resource has taken it over", Traces: r.traceGone(nil)}, nil
	}
	ask.Departure = r.describeDeparture(ctx, ask)
	d, err := r.ofType.Check(ctx, ask)
	r.stops = d.Stops
	r.endsLogins = d.Closes
	r.keepsGate = d.KeepsGate
	if r.daemon.isLeftStopped && isGone(&d) { // the record has to stay while the unit may come back
		d.Act = true
		d.Action = model.ActionRemove
	}
	traces := d.Traces
	d.Traces = nil
	d.LastState = ""

	r.kept = prune.Stay{} // a rule may ask another removal, which must not see the former answer
	checked := checkedRemoval{removal: r, ask: ask, decision: &d, err: err}
	r.kept = checked.findStay(ctx)
	d.Keep = r.kept.Text
	switch {
	case checked.err != nil:
		return d, checked.err
	case r.kept.IsSet():
		return model.Decision{Keep: d.Keep, Reason: "not removed: " + d.Keep, Warnings: d.Warnings, Notes: d.Notes}, nil
	case isGone(&d):
		d.Reason = "is gone already"
		d.Traces = r.traceGone(traces)
	case d.Act:
		d.Reason = r.explain(ask, d.Reason)
		d.Causes = append(d.Causes, model.Cause{Kind: model.CauseRemoved, Object: r.left.Object})
		d.Notes = slices.Concat(d.Notes, r.scheduled.Notes)
		d.Leaves = append(d.Leaves, r.respell(d.Leaves)...)
	}
	return d, nil
}

// isGone reports whether the step of a type has found nothing to remove.
func isGone(d *model.Decision) bool { return !d.Act && d.Keep == "" && len(d.Unread) == 0 }

// Run removes the object.
func (r *removal) Run(ctx context.Context, stage model.Stage) (model.Effect, error) {
	effect, err := r.ofType.Run(ctx, stage)
	if r.isClosing() { // the record stays as it is
		return effect, err
	}
	if r.daemon.beforeStop != nil || r.daemon.isLeftStopped { // the stop was a part of the removal
		effect.Began = true
		effect.Unchanged = false
	}
	traces := effect.Traces
	effect.Traces = nil
	effect.LastState = ""
	if err == nil && !effect.Unchanged {
		effect.Traces = r.traceGone(traces)
		effect.Reason = ""
		r.undo = effect.Undo
	}
	return effect, err
}

// traceGone returns the traces of a finished removal, which drop its record. Of the type's traces it keeps
// what is handed over to another object, and the memberships that have ended.
func (r *removal) traceGone(ofType []model.Trace) (traces []model.Trace) {
	for _, t := range ofType {
		switch {
		case t.How == model.TracePassed:
			t.How = model.TraceCreated
			traces = append(traces, t)
		case t.How == model.TraceGone && t.Kind == model.ObjectMembership:
			traces = append(traces, t)
		}
	}
	return append(traces, model.Trace{Object: r.left.Object, Part: r.left.Part, How: model.TraceGone})
}

// respell returns the outcomes of a path, and of the remains of a killed run beside it, under their other names.
func (r *removal) respell(leaves []model.Outcome) (others []model.Outcome) {
	for _, spelling := range r.scheduled.Spellings {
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
func (r *removal) explain(ask model.Ask, ofType string) string {
	reason := "no longer in the manifest"
	if r.left.OffBy.Property != "" {
		reason = "its condition no longer holds: " + r.left.OffBy.Condition
	}
	isNamed := strings.Contains(ask.ID, r.left.Name) || prune.IsAccess(r.left.Creation)
	if isLoginKey(r.ofType) && ofType != "" { // it says whose key goes
		reason = ofType + ": " + reason
	} else if !isNamed {
		reason = r.left.String() + ": " + reason
	}
	if ask.Preview && r.scheduled.Early.ID != "" {
		reason += "; goes before " + r.scheduled.Early.ID
	}
	return reason
}

// askTwin returns why the twin of a removal may have its object, as the end of a sentence, or "". A type that
// knows the spellings keeps such an object itself, unless a guard has kept the twin from looking.
func (r *removal) askTwin(ctx context.Context, ask model.Ask, knowsSpellings bool) string {
	w := r.walk
	twin := w.node(r.scheduled.Twin)
	if knowsSpellings && !twin.Spec.About().Guarded {
		return ""
	}
	var found model.Decision
	if o := w.resultOf(r.scheduled.Twin); o != nil {
		found = model.Decision{Traces: o.Traces, Causes: o.Causes}
	} else {
		found, _ = probe(ctx, twin.Spec, model.Ask{ID: twin.ID(), SkipGuards: ask.SkipGuards}) // its turn has the error
	}
	isForeign := func(t model.Trace) bool { return t.Kind == r.left.Kind && t.How == model.TraceFound }
	if !knowsSpellings && slices.ContainsFunc(found.Traces, isForeign) {
		return "finds an object that settle has not created, which may be this one in another spelling"
	}
	hasNotLooked := model.HasCause(found.Causes, model.CauseGuard) && len(found.Traces) == 0
	if hasNotLooked && model.KeepsForTwins.In(w.whole.Edition) {
		return "is stopped by its guard, and may declare this object in another spelling"
	}
	return ""
}

// isLeaving reports whether a removal of this run removes an object.
func (w *Walk) isLeaving(ctx context.Context, ask model.Ask, o model.Object) bool {
	at := slices.IndexFunc(w.removals, func(r *removal) bool { return !r.isPurge() && r.left.Object == o })
	if at < 0 {
		return false
	}
	r := w.removals[at]
	if result := r.result(); result != nil {
		return result.Keep == ""
	}
	if r.predicted == nil {
		r.predicted = new(r.predict(ctx, ask))
	}
	return r.predicted.Keep == ""
}
