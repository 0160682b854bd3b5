package walk

import (
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// A saved plan that shows the removal of an account also allows the steps that end its access while that removal waits.

// chooseAct returns the first half of a turn. A closing compares itself with a saved plan: a refusal by the engine would stop the other closings.
func (w *Walk) chooseAct(n int) engine.Act {
	r := w.removalAt(n)
	if r != nil && !w.Input.IsPlan && (r.Closes || r.goesWithShownAccount()) {
		return engine.Apply
	}
	return w.opts.Act
}

// goesWithShownAccount reports whether a removal takes a membership from an account whose own removal a saved plan has shown.
func (r *removal) goesWithShownAccount() bool {
	return r.Of != nil && r.Of.GoesWithAccount && slices.ContainsFunc(r.walk.removals, func(other *removal) bool {
		return other.findObject().Kind == model.ObjectUser && !other.Closes && other.Of.ID == r.Of.ID && r.walk.wasShown(other.resource.ID())
	})
}

// isUnplannedClosing reports whether the run follows a saved plan that has shown neither this closing nor the removal of its account.
func (r *removal) isUnplannedClosing() bool {
	w := r.walk
	return w.opts.HasSavedPlan && !w.wasShown(r.resource.ID()) && !slices.ContainsFunc(w.ListRemovalIDs(r.Of), w.wasShown)
}

func (w *Walk) wasShown(id string) bool {
	planned, isPlanned := w.opts.Planned[id]
	return isPlanned && planned.Status != model.Stable
}
