package walk

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// This file asks the rules of stay.go by which a removal waits, and writes their answer into its result.

// waitRule is a reason for a due removal to wait.
type waitRule struct {
	find findWait
	// then changes the result of the removal, and reports whether the removal is put off.
	then            func(*dueRemoval, prune.Stay) bool
	despitePruneNow bool // the rule also applies with --prune-now
}

// findWait returns why a removal waits, or no reason.
type findWait func(context.Context, *dueRemoval) prune.Stay

// dueRemoval is a removal or purge that would act now.
type dueRemoval struct {
	walk    *Walk
	removal *removal
	ask     model.Ask
	result  *model.Result // of its check

	// chooseRules sets these for the groups and keys of a person.
	accessFailure string // see findAccessFailure
	mayLockOut    bool
}

// putOff reports whether a checked node is a removal that has to wait. It then replaces the result.
func (w *Walk) putOff(ctx context.Context, t *engine.Task, o *model.Result, hasWork bool) bool {
	r := w.removalAt(t.Index)
	if r == nil || r.isClosing() {
		return false
	}
	if o.Stop != nil && isInUse(r.kept) { // a saved plan accepts that an object in use stays
		o.Status = model.Stable
		o.Stop = nil
	}
	// A removal that differs from a saved plan may wait too, and then does not stop the run.
	isDue := hasWork || o.Pending || o.Stop != nil
	if !isDue || r.isReplaced() {
		return false
	}
	result := *o // a copy, so that only the results of due removals move to the heap
	w.opts.Supervisor.NoteRemoval(ctx, r.object(), &result)
	d := &dueRemoval{walk: w, removal: r, ask: t.Ask, result: &result}
	waits := d.apply(ctx, limitRules) || d.apply(ctx, d.chooseRules(ctx))
	*o = result
	return waits
}

// isReplaced reports whether the transaction of a declared package has taken the package of a removal
// along. The removal then only reports that, and waits for nothing.
func (r *removal) isReplaced() bool {
	if r.object().Kind != model.ObjectPackage {
		return false
	}
	return slices.ContainsFunc(r.scheduled.Successors, func(n int) bool {
		if !r.walk.hasEndedWell(n) {
			return false
		}
		work := r.walk.resultOf(n).Change.Shared
		return work != nil && slices.Contains(work.Removes, r.left.Object)
	})
}

// chooseRules returns the table that follows limitRules.
func (d *dueRemoval) chooseRules(ctx context.Context) []waitRule {
	w, r := d.walk, d.removal
	if !r.endsLogins || !r.takesAccess() {
		return waitRules
	}
	d.accessFailure = w.findAccessFailure(ctx, func(n int) bool {
		areBothKeys := isLoginKey(r.left.Spec) && isLoginKey(w.node(n).Spec) // their type has said whether one waits for the other
		return w.Schedule.DelaysClosing(n) && !areBothKeys
	})
	if d.accessFailure != "" && !w.pruneNow {
		return failedAccessRules
	}
	switch {
	case w.hasChangedAccess(ctx):
		d.mayLockOut = true
	case !w.isPlan:
		d.mayLockOut = isLockOut(w.opts.Supervisor.FindObjection(ctx, d.result))
	}
	return accessRules
}

// apply asks rules in their order, until one puts the removal off. It reports whether one has.
func (d *dueRemoval) apply(ctx context.Context, rules []waitRule) bool {
	for _, rule := range rules {
		if d.walk.pruneNow && !rule.despitePruneNow {
			continue
		}
		stay := rule.find(ctx, d)
		if !stay.IsSet() {
			continue
		}
		if rule.then(d, stay) {
			return true
		}
	}
	return false
}

// wait skips the removal, and has the report name what it waits for.
func wait(d *dueRemoval, stay prune.Stay) bool {
	*d.result = d.removal.wait(stay)
	return true
}

// skip skips the removal, and has the report give the reason as that of a kept object.
func skip(d *dueRemoval, stay prune.Stay) bool {
	*d.result = model.Result{ID: d.result.ID, Status: model.Skipped, Reason: stay.Text}
	d.result.Keep = stay.Text
	return true
}

// failFirst fails the first removal over the limit, and skips the others for that failure.
func failFirst(d *dueRemoval, stay prune.Stay) bool {
	skip(d, stay)
	l := &d.walk.limit
	if l.blamed != "" {
		d.result.RootCause = l.blamed
		return true
	}
	l.blamed = d.result.ID
	d.result.Status = model.Failed
	d.result.Reason = l.excess
	return true
}

// doubt has a plan say that the removal may run.
func doubt(d *dueRemoval, stay prune.Stay) bool {
	makeUnsure(d.result)
	d.result.Reason = stay.Text
	return false
}

// doubtForResource is doubt with a declared resource as the cause.
func doubtForResource(d *dueRemoval, stay prune.Stay) bool {
	resource := model.Object{Kind: model.ObjectResource, Name: stay.ID}
	d.result.Causes = append(d.result.Causes, model.Cause{Kind: model.CauseUpstream, Object: resource})
	return doubt(d, stay)
}
