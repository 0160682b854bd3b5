package walk

import (
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// If a saved plan shows the removal of an account, it also allows the steps that revoke the account's access while that
// removal is delayed.

// chooseAct returns the engine.Act for r. An account expiry compares itself with the saved plan, because a refusal by the
// engine would also stop the other expiries.
func (r *removal) chooseAct() engine.Act {
	w := r.walk
	if !w.isPlan && (r.isAccountExpiry() || r.goesWithShownAccount()) {
		return engine.Apply
	}
	return w.opts.Engine.Act
}

// goesWithShownAccount reports whether r removes a group membership of an account whose removal the saved plan showed.
func (r *removal) goesWithShownAccount() bool {
	if r.isPurge() || !r.orphan.GoesWithAccount {
		return false
	}
	return slices.ContainsFunc(r.walk.pruning.removals, func(other *removal) bool {
		removesUser := other.object().Kind == model.ObjectUser && !other.isAccountExpiry()
		return removesUser && other.orphan.ID == r.orphan.ID && r.walk.wasShown(other.resource.ID())
	})
}

// isUnplannedExpiry reports whether the run follows a saved plan that showed neither this account's expiry nor its
// removal.
func (r *removal) isUnplannedExpiry() bool {
	w := r.walk
	if !w.run.HasSavedPlan || w.wasShown(r.resource.ID()) {
		return false
	}
	return !slices.ContainsFunc(w.Schedule.ListRemovalIDs(r.orphan), w.wasShown)
}

func (w *Walk) wasShown(id string) bool {
	planned, isPlanned := w.run.Planned[id]
	return isPlanned && planned.Status != model.Stable
}
