package undo

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/model"
)

// `settle undo` restores revoked access only with --only. If the rollback of a whole run would restore any, all of that
// run's changes of access are kept, because a new admin may have replaced the removed admin. For the same reason, they
// are kept in the rollback of each earlier run too.

// KeptAccess describes the changes of access that `settle undo` excludes from the rollback of a run.
type KeptAccess struct {
	IDs       []string  // the resources that made them; nil if nothing is excluded
	Reentries []Reentry // the access that their rollback would restore
	// Alone is the report of the remaining rollback if that has nothing to restore, even with --force. Otherwise it is nil.
	Alone *model.UndoReport
}

// ReviewAccess plans the manual rollback of all of r, and returns the changes that need Order.KeepsAccess.
func ReviewAccess(ctx context.Context, r *Record, isForced bool, opts Options) (kept KeptAccess) {
	if !slices.ContainsFunc(r.items, mayBeAccess) {
		return kept
	}
	opts.Journal, opts.Watch = nil, nil
	whole, _ := Run(ctx, r, Order{Force: isForced}, opts) // the rollback itself reports errors
	if whole.Reentries == nil && !r.precedesKeptAccess {
		return kept
	}
	rest, _ := Run(ctx, r, Order{Force: isForced, KeepsAccess: true}, opts)
	kept.Reentries = whole.Reentries
	for _, s := range rest.Report.Stayed {
		// A plan refuses some steps only because their account does not exist yet.
		isDue := func(o model.Result) bool { return o.ID == s.ID && (HasWork(o) || s.NeedsAccount) }
		if s.NeedsOnly && slices.ContainsFunc(whole.Results, isDue) {
			kept.IDs = append(kept.IDs, s.ID)
		}
	}
	kept.IDs = slices.Compact(slices.Sorted(slices.Values(kept.IDs)))
	needsForce := slices.ContainsFunc(rest.Report.Stayed, func(s model.Stayed) bool { return s.NeedsForce })
	if kept.IDs != nil && !needsForce && !slices.ContainsFunc(rest.Results, HasWork) {
		kept.Alone = rest.Report
	}
	return kept
}

// listKeptOut returns the names of the removed users and groups that Order.KeepsAccess does not restore.
func (c *choice) listKeptOut(ctx context.Context) map[string]bool {
	if !c.order.KeepsAccess {
		return nil
	}
	names := map[string]bool{}
	for _, it := range c.record.items {
		isAccount := it.Kind == model.ObjectUser || it.Kind == model.ObjectGroup
		if isAccount && !it.Former.IsAbsent && c.knows(it) {
			now, _ := c.reversers[it.Reverser].Describe(ctx, it.UndoTarget, "") // on error, it counts as present
			names[it.Name] = names[it.Name] || now.IsAbsent
		}
	}
	return names
}

// keepForRemovedAccount keeps an object whose snapshot names an account that is not restored. Otherwise a file would
// go to root, and the step of a cron job would fail.
func (c *choice) keepForRemovedAccount(cand *candidate) *model.Stayed {
	list := c.reversers[cand.item.Reverser].ListAccounts
	if len(c.keptOut) == 0 || list == nil || cand.item.Former.IsAbsent {
		return nil
	}
	if !slices.ContainsFunc(list(cand.item.Former), func(name string) bool { return c.keptOut[name] }) {
		return nil
	}
	stayed := cand.stay("it needs an account that stays removed")
	stayed.NeedsOnly, stayed.NeedsAccount = true, true
	return stayed
}

// mayBeAccess saves the additional plans for a run that has changed nothing related to logins.
func mayBeAccess(it *item) bool {
	isGate := it.IsGate && it.Kind != model.ObjectCommand
	isRevoked := it.Revokes || it.Narrowing != nil
	return isGate || isRevoked || model.FindGrantor(it.Name) != ""
}

// HasWork reports whether a step of a rollback has restored something or tried to, or would.
func HasWork(o model.Result) bool { return o.Keep == "" && o.Status != model.Stable }
