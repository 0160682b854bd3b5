package undo

import (
	"cmp"
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// The hold of `settle undo` is "sticky": no edit ends it, because no health check would catch an edit that is not the fix.

// markSticky makes h sticky if neither a failure nor a lockout has caused it.
func (h *Hold) markSticky() { h.IsSticky = h.IsSticky || h.Cause == nil && !h.FollowsLockOut() }

// FillAgain sets h.Again if a sticky hold lacks it. last is the manifest's `again` in the last apply, or nil if that is unknown.
func (h *Hold) FillAgain(last *int, whole *model.Manifest) {
	if h.IsSticky {
		h.Again = cmp.Or(h.Again, last, new(whole.Again))
	}
}

// IsRetriedBy reports whether h is sticky, and the manifest's `again` exceeds h.Again.
func (h *Hold) IsRetriedBy(whole *model.Manifest) bool {
	return h.Again != nil && whole.Again > *h.Again
}

// HasLowerAgain is like IsRetriedBy for a hold of any cause.
func (h *Hold) HasLowerAgain(whole *model.Manifest) bool {
	return h.IsRetriedBy(whole) || h.EndsByRelease() && whole.Again > h.Cause.Again
}

// MayHaveUnseenFix reports whether the fault may be fixed although the release is the same: a failure may have a cause outside
// the manifest, and a command without tracked inputs may deploy anything.
func (h *Hold) MayHaveUnseenFix() bool { return !h.IsSticky || h.HasCommand() && !h.HasSources() }

// SplitByFix divides a sticky hold into the releases that differ from the checkout, and the other releases. A part is nil if
// it has no release.
func (h *Hold) SplitByFix(o ReviewInput) (fixed, unchanged *Hold) {
	unchanged = h.Clone()
	if unchanged.dropDiffering(o) == "" {
		return nil, h
	}
	if unchanged.isEmpty() {
		return h, nil
	}
	fixed = h.Clone()
	maps.DeleteFunc(fixed.Changes, func(id, _ string) bool { return unchanged.HasChange(id) })
	maps.DeleteFunc(fixed.Removals, func(id string, _ bool) bool { return unchanged.HasRemoval(id) })
	return fixed, unchanged
}

// inheritStickiness makes h sticky if the hold that is merged into it was sticky.
func (h *Hold) inheritStickiness(merged *Hold) {
	if merged.IsSticky && !h.IsSticky {
		h.IsSticky, h.Again = true, merged.Again
	}
}

// FollowRenames moves the sticky hold of a command that is no longer declared to a declared command with the same command line.
func (h *Hold) FollowRenames(whole *model.Manifest) {
	if !h.IsSticky || !h.HasCommand() {
		return
	}
	declared := map[string]bool{}
	for n := range whole.Resources {
		r := &whole.Resources[n]
		declared[r.ID()] = declared[r.ID()] || !r.IsDisabled()
	}
	tasks := whole.IndexTasks()
	h.followCalls(tasks)
	for _, id := range slices.DeleteFunc(h.listCommands(), func(id string) bool { return declared[id] || tasks.Find(id) != nil }) {
		for n := range whole.Resources {
			r := &whole.Resources[n]
			if isCommand(r.ID()) && !r.IsDisabled() && !h.HasChange(r.ID()) && sumChange(r, &model.Result{}) == h.Undone[id] {
				h.rename(id, r.ID())
			}
		}
	}
}
