package walk

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// This file evaluates the rules in stay.go that delay a removal, and updates the removal's result.

// waitRule is a rule that may delay a removal.
type waitRule struct {
	find findWait
	// then updates the removal's result, and reports whether the removal is delayed.
	then            func(*dueRemoval, prune.Stay) bool
	despitePruneNow bool // the rule also applies with --prune-now
}

// findWait returns why a removal must wait, or the zero Stay.
type findWait func(context.Context, *dueRemoval) prune.Stay

// dueRemoval is a removal or purge that will make a change unless a waitRule delays it.
type dueRemoval struct {
	walk    *Walk
	removal *removal
	ask     model.Ask
	result  *model.Result // the result of its Check

	// Set by chooseRules when removing a person's group membership or ssh keys.
	accessFailure string // see findAccessFailure
	mayLockOut    bool
}

// delay reports whether the checked removal must be delayed. If so, it replaces the result o.
func (r *removal) delay(ctx context.Context, ask model.Ask, o *model.Result, hasWork bool) bool {
	w := r.walk
	// Closing a database account waits like a removal, because an application may not have moved to its successor yet.
	if r.isAccountExpiry() && r.orphan.Kind == model.ObjectUser {
		return false
	}
	if o.Stop != nil && isInUse(r.kept) { // keeping an object that is in use does not violate a saved plan
		o.Status = model.Stable
		o.Stop = nil
	}
	// A removal that differs from the saved plan may be delayed too, and then does not stop the run.
	isDue := hasWork || o.Pending || o.Stop != nil
	if !isDue || r.isReplaced() {
		return false
	}
	result := *o // copied here so that only removals with work to do allocate
	w.opts.Supervisor.NoteRemoval(ctx, r.object(), &result)
	d := &dueRemoval{walk: w, removal: r, ask: ask, result: &result}
	waits := d.apply(ctx, limitRules) || d.apply(ctx, d.chooseRules(ctx))
	*o = result
	return waits
}

// isReplaced reports whether installing a declared package already removed r's package. The removal then only reports that,
// and is never delayed.
func (r *removal) isReplaced() bool {
	if r.object().Kind != model.ObjectPackage {
		return false
	}
	return slices.ContainsFunc(r.scheduled.Successors, func(n int) bool {
		if !r.walk.hasEndedWell(n) {
			return false
		}
		work := r.walk.resultOf(n).Change.Shared
		return work != nil && slices.Contains(work.Removes, r.orphan.Object)
	})
}

// chooseRules returns the rules to evaluate after limitRules.
func (d *dueRemoval) chooseRules(ctx context.Context) []waitRule {
	w, r := d.walk, d.removal
	if !r.endsLogins || !r.revokesAccess() {
		return waitRules
	}
	d.accessFailure = w.findAccessFailure(ctx, func(n int) bool {
		areBothKeys := isLoginKey(r.orphan.Spec) && isLoginKey(w.node(n).Spec) // the key type decides itself whether one key waits for another
		return w.Schedule.AffectsLogins(n) && !areBothKeys
	})
	if d.accessFailure != "" && !w.pruning.pruneNow {
		return failedAccessRules
	}
	switch {
	case w.hasChangedAccess(ctx):
		d.mayLockOut = true
	case !w.isPlan:
		d.mayLockOut = isLockOut(w.opts.Supervisor.FindPruneBlocker(ctx, d.result))
	}
	return accessRules
}

// apply evaluates rules in order until one delays the removal, and reports whether any did.
func (d *dueRemoval) apply(ctx context.Context, rules []waitRule) bool {
	for _, rule := range rules {
		if d.walk.pruning.pruneNow && !rule.despitePruneNow {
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

// wait skips the removal and reports it as waiting for stay.ID.
func wait(d *dueRemoval, stay prune.Stay) bool {
	*d.result = d.removal.wait(stay)
	return true
}

// skip skips the removal and reports its object as kept.
func skip(d *dueRemoval, stay prune.Stay) bool {
	*d.result = model.Result{ID: d.result.ID, Status: model.Skipped, Reason: stay.Text}
	d.result.Keep = stay.Text
	return true
}

// failFirst fails the first removal of a run that exceeds `prune.max`, and skips the others because of that failure.
func failFirst(d *dueRemoval, stay prune.Stay) bool {
	skip(d, stay)
	l := &d.walk.pruning.limit
	if l.failedID != "" {
		d.result.RootCause = l.failedID
		return true
	}
	l.failedID = d.result.ID
	d.result.Status = model.Failed
	d.result.Reason = l.excess
	return true
}

// mayRun marks the removal as "may run" in a plan.
func mayRun(d *dueRemoval, stay prune.Stay) bool {
	markMayRun(d.result)
	d.result.Reason = stay.Text
	return false
}

// mayRunForResource is like doubt, and also records the resource stay.ID as the cause.
func mayRunForResource(d *dueRemoval, stay prune.Stay) bool {
	resource := model.Object{Kind: model.ObjectResource, Name: stay.ID}
	d.result.Causes = append(d.result.Causes, model.Cause{Kind: model.CauseUpstream, Object: resource})
	return mayRun(d, stay)
}
