package walk

import (
	"cmp"
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// This file decides at the turn of a removal whether its object stays. prune/stay.go has the reasons that are known
// before the walk; an object with one of those gets no removal. There are two stages, whose tables are asked from top to bottom:
//
//  1. The rules of listKeepRules keep an object for what the machine says. The removal is then unchanged.
//  2. For a removal that is still due, limitRules and then waitRules or accessRules put it off for what has
//     happened in the run. The removal is then skipped, and so is what depends on it.

// Why an object is kept.
const (
	respelled      prune.Why = "respelled"
	keptByType     prune.Why = "kept by its type"
	dependentStays prune.Why = "a dependent stays"
	usedByResource prune.Why = "used by a resource"
	ownedByPackage prune.Why = "owned by a package"
)

// Why a removal waits, or in a plan may wait.
const (
	overLimit       prune.Why = "over the limit"
	undoneChange    prune.Why = "undone change"
	failedResource  prune.Why = "failed resource"
	skippedEdit     prune.Why = "skipped edit"
	stoppedByGuard  prune.Why = "stopped by a guard"
	foreseenFailure prune.Why = "foreseen failure"
	failedCheck     prune.Why = "failed check"
	failedAccess    prune.Why = "failed access"
)

// listKeepRules returns the rules that keep an object. It is no variable, because a rule may ask another removal.
func listKeepRules() []keepRule {
	return []keepRule{
		findTwin,             // a declared resource may have the object in another spelling
		findHeldGate,         // the removal of this rule of a firewall was undone
		findObjectionOfType,  // for example, someone has edited the file
		findStayingDependent, // another departed object is in use, and has required this one
		findUser,             // a declared resource runs the program, or runs as the account
		findOwningPackage,    // an installed package has taken the path over
	}
}

// limitRules come first for every removal and purge.
var limitRules = []waitRule{
	{find: findExcess, then: failFirst, despitePruneNow: true},
}

// waitRules follow for all but the groups and keys of a person. A doubt is for a plan, and the later rules are
// still asked.
var waitRules = []waitRule{
	{find: findUndoneChange, then: skip, despitePruneNow: true},
	{find: findFailedResource, then: wait},
	{find: findStoppedResource, then: wait},
	{find: findForeseenFailure, then: wait},
	{find: findPossibleFailure, then: doubtForResource},
	{find: findPossibleStop, then: doubtForResource},
	{find: findFailedCheck, then: wait},
	{find: findCheckToPass, then: doubt},
}

// accessRules follow for a group or keys that a person loses. Access has to end also while something else fails,
// so it waits only where the person may be the last admin.
var accessRules = []waitRule{
	{find: findOwnUndoneChange, then: skip, despitePruneNow: true},
	{find: whenLockingOut(findFailedCheck), then: wait},
	{find: whenLockingOut(findCheckToPass), then: doubt},
}

// failedAccessRules replace accessRules while a resource fails that may keep the other admins out.
var failedAccessRules = append(slices.Clip(waitRules), waitRule{find: findFailedAccess, then: wait})

// keepRule returns why the object of a checked removal is kept, or no reason.
type keepRule func(context.Context, *checkedRemoval) prune.Stay

// checkedRemoval is a removal with the answer of its type.
type checkedRemoval struct {
	removal  *removal
	ask      model.Ask
	decision *model.Decision
	err      error          // of the type, or of a question that a rule has put to the machine
	packages []model.Object // that have its path; findUser sets them
}

// findStay returns the reason of the first rule that keeps the object.
func (c *checkedRemoval) findStay(ctx context.Context) prune.Stay {
	for _, rule := range listKeepRules() {
		if stay := rule(ctx, c); stay.IsSet() {
			return stay
		}
	}
	return prune.Stay{}
}

func (c *checkedRemoval) isDue() bool { return c.err == nil && c.decision.Act }

// isInUse reports whether an object is kept because the machine still uses it.
func isInUse(stay prune.Stay) bool {
	return stay.Why == dependentStays || stay.Why == usedByResource || stay.Why == ownedByPackage
}

// findTwin keeps the object if its twin finds an object that may be the same, or has not looked. Where the edition
// does not keep it, the rule only adds a note.
func findTwin(ctx context.Context, c *checkedRemoval) prune.Stay {
	r := c.removal
	if r.scheduled.Twin < 0 || !c.decision.Act {
		return prune.Stay{}
	}
	finding := r.askTwin(ctx, c.ask, c.decision.KnowsSpellings)
	if finding == "" {
		return prune.Stay{}
	}
	id := r.walk.node(r.scheduled.Twin).ID()
	if !r.walk.Schedule.KeepsForTwin(r.scheduled) {
		c.decision.Notes = append(c.decision.Notes, id+" "+finding+"; edition 3 keeps it")
		return prune.Stay{}
	}
	return prune.Stay{Why: respelled, ID: id, Text: id + " " + finding}
}

// findHeldGate replaces the objection of a firewall, which misses the held successor of its rule and advises force.
func findHeldGate(_ context.Context, c *checkedRemoval) prune.Stay {
	w, resource := c.removal.walk, &c.removal.resource
	if !c.decision.KeepsGate || w.whole.Access == nil || !w.opts.Supervisor.WasUndone(resource.ID()) {
		return prune.Stay{}
	}
	return prune.Stay{Why: undoneChange, Text: "its removal was undone, and would close ssh"}
}

func findObjectionOfType(_ context.Context, c *checkedRemoval) prune.Stay {
	if c.decision.Keep == "" {
		return prune.Stay{}
	}
	return prune.Stay{Why: keptByType, Text: c.decision.Keep}
}

func findStayingDependent(_ context.Context, c *checkedRemoval) prune.Stay {
	if !c.isDue() {
		return prune.Stay{}
	}
	r := c.removal
	for _, before := range r.scheduled.Before {
		other := r.walk.removalAt(before.Index)
		if isInUse(other.kept) && slices.Contains(other.left.After, r.left.ID) {
			return prune.Stay{Why: dependentStays, ID: other.left.ID, Text: other.left.ID + " is left behind, and depends on it"}
		}
	}
	return prune.Stay{}
}

// findUser passes over a line or block, whose file stays anyway, and over an entry that has to make room.
func findUser(ctx context.Context, c *checkedRemoval) prune.Stay {
	left := c.removal.left
	isRefusedAccount := c.err != nil && left.Kind == model.ObjectUser // as for the processes of the unit that needs it
	if !c.isDue() && !isRefusedAccount || model.IsPiece(left.Part) || left.IsInTheWay {
		return prune.Stay{}
	}
	id, packages, err := c.removal.walk.findUsers(ctx, c.ask, left)
	c.packages = packages
	if id == "" {
		c.err = cmp.Or(c.err, err)
		return prune.Stay{}
	}
	c.err = err
	return prune.Stay{Why: usedByResource, ID: id, Text: id + " still needs it"}
}

// findOwningPackage judges the packages that findUser has found, so it follows that rule.
func findOwningPackage(ctx context.Context, c *checkedRemoval) prune.Stay {
	for _, o := range c.packages {
		if !c.removal.walk.isLeaving(ctx, c.ask, o) {
			return prune.Stay{Why: ownedByPackage, Text: "it belongs to the " + o.String() + " now"}
		}
	}
	return prune.Stay{}
}

// findExcess applies when the run has more removals than max under prune allows.
func findExcess(ctx context.Context, d *dueRemoval) prune.Stay {
	if !d.walk.isOverLimit(ctx, d.ask) {
		return prune.Stay{}
	}
	return prune.Stay{Why: overLimit, Text: tooMany}
}

// findUndoneChange applies when the hold of an undone change covers the removal.
func findUndoneChange(_ context.Context, d *dueRemoval) prune.Stay {
	why := d.walk.opts.Supervisor.Hold(&d.removal.resource)
	if why == "" {
		return prune.Stay{}
	}
	return prune.Stay{Why: undoneChange, Text: why}
}

// findOwnUndoneChange applies only when this very removal was undone.
func findOwnUndoneChange(ctx context.Context, d *dueRemoval) prune.Stay {
	if !d.walk.opts.Supervisor.WasUndone(d.result.ID) {
		return prune.Stay{}
	}
	return findUndoneChange(ctx, d)
}

// findFailedResource applies when a resource has failed that the schedule connects with the removal, or when a failure
// has skipped an edit that may take over the content of the object.
func findFailedResource(ctx context.Context, d *dueRemoval) prune.Stay {
	w := d.walk
	failed := w.findFailure(d.removal, w.listFailures(), hasFailed)
	skipping := w.findSkippedEdit(ctx, d.removal) // also after a failure: later removals reuse the answer
	if failed != "" {
		return waitFor(failedResource, failed, "has failed")
	}
	return waitFor(skippedEdit, skipping, "has failed")
}

// findStoppedResource applies when onlyif has stopped a successor, as a failed test of its configuration does.
func findStoppedResource(ctx context.Context, d *dueRemoval) prune.Stay {
	id := d.walk.findStopped(ctx, d.ask, d.removal, prune.IsStopped)
	return waitFor(stoppedByGuard, id, "is stopped by its onlyif")
}

// findForeseenFailure applies to a removal that goes before a declared resource, when a plan shows that a
// later resource is going to fail.
func findForeseenFailure(ctx context.Context, d *dueRemoval) prune.Stay {
	if !d.removal.scheduled.IsFollowed {
		return prune.Stay{}
	}
	w := d.walk
	w.foreseeRest(ctx, d.ask.SkipGuards)
	return waitFor(foreseenFailure, w.findFailure(d.removal, w.listForeseenFailures(), willFail), "would fail")
}

// findPossibleFailure applies when a plan cannot tell whether a resource fails, as with a package that the index lacks.
func findPossibleFailure(_ context.Context, d *dueRemoval) prune.Stay {
	if d.result.Status != model.WouldRun {
		return prune.Stay{}
	}
	w := d.walk
	return removeUnless(failedResource, w.findFailure(d.removal, w.listFailures(), mayFail), "fails")
}

// findPossibleStop applies when a plan cannot tell whether the onlyif of a successor passes.
func findPossibleStop(ctx context.Context, d *dueRemoval) prune.Stay {
	if d.result.Status != model.WouldRun {
		return prune.Stay{}
	}
	id := d.walk.findStopped(ctx, d.ask, d.removal, mayBeStopped)
	return removeUnless(stoppedByGuard, id, "is stopped by its onlyif")
}

// findFailedCheck applies when a check fails after the changes of an apply. A removal that a declared resource
// follows comes too early to ask the checks.
func findFailedCheck(ctx context.Context, d *dueRemoval) prune.Stay {
	if d.walk.isPlan || d.removal.scheduled.IsFollowed {
		return prune.Stay{}
	}
	return waitFor(failedCheck, d.walk.opts.Supervisor.FindObjection(ctx, d.result), "fails")
}

// findCheckToPass is findFailedCheck for a plan, whose changes may yet mend the check.
func findCheckToPass(ctx context.Context, d *dueRemoval) prune.Stay {
	if !d.walk.isPlan || d.removal.scheduled.IsFollowed {
		return prune.Stay{}
	}
	id := d.walk.opts.Supervisor.FindObjection(ctx, d.result)
	if id == "" || d.result.Status != model.WouldRun {
		return prune.Stay{}
	}
	return prune.Stay{Why: failedCheck, ID: id, Text: "will be removed if " + id + " passes"}
}

// findFailedAccess applies also to a failure that is older than the removal, which the other rules pass over.
func findFailedAccess(_ context.Context, d *dueRemoval) prune.Stay {
	return waitFor(failedAccess, d.accessFailure, "has not succeeded")
}

// whenLockingOut limits a rule to a run that may have locked the admins out.
func whenLockingOut(find findWait) findWait {
	return func(ctx context.Context, d *dueRemoval) prune.Stay {
		if !d.mayLockOut {
			return prune.Stay{}
		}
		return find(ctx, d)
	}
}

// waitFor returns the reason to wait for the resource or check with an id, and no reason for the id "".
func waitFor(why prune.Why, id, event string) prune.Stay {
	if id == "" {
		return prune.Stay{}
	}
	return prune.Stay{Why: why, ID: id, Text: "its removal waits, because " + id + " " + event}
}

// removeUnless is waitFor for a plan that cannot tell.
func removeUnless(why prune.Why, id, event string) prune.Stay {
	if id == "" {
		return prune.Stay{}
	}
	return prune.Stay{Why: why, ID: id, Text: "will be removed, unless " + id + " " + event}
}
