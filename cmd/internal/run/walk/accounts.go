package walk

import (
	"context"
	"errors"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// describeDeparture returns model.Ask.Departure for a removal, or nil unless that is of a user.
func (w *Walk) describeDeparture(ctx context.Context, ask model.Ask, r *removal) *model.Departure {
	if r.Of.Kind != model.ObjectUser {
		return nil
	}
	d := &model.Departure{}
	for _, other := range w.removals {
		if o := w.resultOf(other.Index); o != nil && o.Pending {
			for _, unit := range other.stops {
				d.Stops = append(d.Stops, unit.Name)
			}
		}
	}
	if model.ExpiresLeavers.In(w.Records.Options.Whole.Edition) && len(r.Replacements) == 0 { // else a declared account takes the id, with all that has it
		d.Remains = w.listRemains(ctx, ask)
	}
	return d
}

// listRemains returns the paths of the objects that have left the manifest, and stay.
func (w *Walk) listRemains(ctx context.Context, ask model.Ask) (paths []string) {
	for _, l := range w.Records.Leftovers {
		var own []string
		if l.Kind == model.ObjectPath && !model.IsPiece(l.Part) {
			own = []string{l.Name}
		} else if l.Spec != nil {
			own = l.Spec.About().Paths
		}
		if len(own) > 0 && !w.isLeaving(ctx, ask, l.Object) {
			paths = append(paths, own...)
		}
	}
	declared := w.Records.Options.Whole.ListIDs()
	for _, c := range w.Records.Creations {
		if c.Keep && !declared[c.ID] {
			paths = append(paths, c.Name)
		}
	}
	return paths
}

// checkClosing is the Check of a step that ends the logins of a leaver. It acts only if the account is still there by mistake or for its files.
func (r *removal) checkClosing(ctx context.Context, ask model.Ask) (model.Decision, error) {
	why := r.walk.explainClosing(r.Of)
	if why == "" {
		return model.Decision{Reason: "nothing to close"}, nil
	}
	ask.Departure = &model.Departure{}
	if own := r.walk.RemovalOf(r.Of); own != nil && r.walk.removalAt(own.Index).closes {
		ask.Departure.Remains = r.walk.listRemains(ctx, ask)
	}
	d, err := r.Spec.Check(ctx, ask)
	d.Traces = nil
	if err != nil || !d.Act {
		return d, err
	}
	if r.walk.isOverLimit(ctx, ask) {
		if r.Of.Stay.Why == prune.NeededForHome { // it has no removal that would fail the run
			return model.Decision{}, errors.New("the account stays open: " + r.walk.excess)
		}
		return model.Decision{Warnings: []string{"the account stays open: " + r.walk.excess}}, nil
	}
	id := r.walk.findAccessFailure()
	if id == "" && !ask.Preview && r.walk.hasChangedAccess() {
		id = r.walk.opts.Supervisor.FindObjection(ctx, &model.Result{})
	}
	if id != "" {
		return model.Decision{Warnings: []string{"the account stays open, because " + id + " has not succeeded"}}, nil
	}
	if r.walk.opts.Supervisor.WasUndone(ask.ID) { // Hold has the run report it, and keep the hold
		return model.Decision{Warnings: []string{"the account stays open: " + r.walk.opts.Supervisor.Hold(&r.resource)}}, nil
	}
	if !ask.Preview && r.isUnplannedClosing() {
		return model.Decision{}, errors.New("the account stays open: the plan did not show its expiry; make a new plan")
	}
	d.Reason = "expired, because " + why
	return d, nil
}

// explainClosing returns why the account of a leftover is still there and has to be closed, or "".
func (w *Walk) explainClosing(l *prune.Leftover) string {
	scheduled := w.RemovalOf(l)
	switch {
	case l.Stay.Why == prune.NeededForHome:
		return "it has left the manifest, and stays only for its home"
	case scheduled == nil:
		return "its removal waits for a fact"
	}
	r, o := w.removalAt(scheduled.Index), w.resultOf(scheduled.Index)
	switch {
	case w.excess != "" || w.opts.Supervisor.WasUndone(r.resource.ID()):
	case o == nil:
		return "the run has stopped before its removal"
	case r.closes:
		return o.Keep
	case o.Status == model.Failed || o.Status == model.Skipped:
		return "its removal has to wait"
	}
	return ""
}

// holdAccess is holdForTrouble for a removal that takes a group or keys from a person. That waits only for what a closing waits for.
func (w *Walk) holdAccess(ctx context.Context, t *engine.Task, r *removal, o *model.Result) bool {
	if id := w.findAccessFailure(); id != "" && !w.Input.PruneNow { // also for one that is older than the removal
		if !w.holdForTrouble(ctx, t, r, o) {
			*o = r.wait(id, "has not succeeded")
		}
		return true
	}
	mayLockOut := w.hasChangedAccess() || !w.Input.IsPlan && isLockOut(w.opts.Supervisor.FindObjection(ctx, o))
	return w.opts.Supervisor.WasUndone(o.ID) && w.holdUndone(r, o) || mayLockOut && w.holdForChecks(ctx, r, o)
}

func isLockOut(check string) bool { return check == model.CheckSudo || check == model.CheckAdmin }

// hasChangedAccess reports whether the run has changed sudo, sshd or PAM. An automatic undo would bring back their former
// rules, but not the accounts and memberships that these name.
func (w *Walk) hasChangedAccess() bool {
	for n := range w.Input.Selected.Resources {
		isAccount := slices.Contains([]string{model.ObjectUser, model.ObjectGroup}, w.Input.Selected.Resources[n].Type)
		if !isAccount && w.isChanged(n) && w.DelaysClosing(n) {
			return true
		}
	}
	return false
}

// isChanged reports whether the node n has made a change, or would make one.
func (w *Walk) isChanged(n int) bool {
	o := w.resultOf(n)
	return o != nil && (o.Status == model.Changed || o.Pending)
}

// closeAfterStop walks the closings, and the removals of memberships and keys, that fail_fast has not reached.
func (w *Walk) closeAfterStop(ctx context.Context, plan model.Plan, opts engine.Options) error {
	var closings []int
	plan.Done, plan.Later = nil, map[string]bool{}
	for n := range w.Decisions {
		r := w.RemovalAt(n)
		if r != nil && r.Of != nil && (r.Closes || prune.IsAccess(r.Of.Creation)) && w.Decisions[n].Status == model.NotReached {
			closings = append(closings, n)
		} else {
			plan.Later[w.Decisions[n].ID] = true
		}
	}
	if len(closings) == 0 {
		return nil
	}
	w.lookAhead(ctx, opts.SkipGuards)
	w.isCutShort, opts.FailFast = true, false
	results, err := engine.Run(ctx, &plan, opts)
	for _, n := range closings {
		w.Decisions[n] = results[n]
	}
	return err
}

// findAccessFailure returns the id of what may keep the other admins out, or "".
func (w *Walk) findAccessFailure() string {
	for _, f := range w.listFailures() {
		if (!f.Pending || willFail(f.Result)) && w.DelaysClosing(f.index) {
			return f.ID
		}
	}
	for n := range w.Input.Selected.Resources {
		if w.isCutShort && w.DelaysClosing(n) && w.isStillDue(n) {
			return w.Input.Selected.Resources[n].ID()
		}
	}
	for _, r := range w.removals {
		n := slices.IndexFunc(w.Input.Selected.Resources, func(declared model.Resource) bool { return r.waits != "" && declared.ID() == r.waits })
		if isLockOut(r.waits) || n >= 0 && w.DelaysClosing(n) {
			return r.waits
		}
	}
	return ""
}

// isStillDue reports whether fail_fast has stopped before a resource that has a change or a refresh to make.
func (w *Walk) isStillDue(n int) bool {
	follows := slices.ContainsFunc(w.Manifest.Resources[n].Upstream, func(e model.Edge) bool { return e.Refresh && w.isChanged(e.On) })
	return w.resultOf(n) == nil && (follows || w.foreseen[n].Pending || w.foreseen[n].Blocks())
}
