package walk

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// A saved plan that shows the removal of an account also allows the steps that end its access while that removal waits.

// chooseAct returns the function that checks a node. A closing compares itself with a saved plan: a refusal by the
// engine would stop the other closings.
func (w *Walk) chooseAct(n int) engine.Act {
	r := w.removalAt(n)
	if r == nil || w.isPlan {
		return w.opts.Engine.Act
	}
	if r.isClosing() || r.goesWithShownAccount() {
		return engine.Apply
	}
	return w.opts.Engine.Act
}

// checkNode is the Act of a node. In a second walk, a saved plan binds only what is due: the work that it has shown is done.
func (w *Walk) checkNode(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
	if t.Ask.IsRepeated && w.run.HasSavedPlan {
		if o, rest := engine.Apply(ctx, t); rest == nil {
			return o, nil
		}
	}
	return w.chooseAct(t.Index)(ctx, t)
}

// goesWithShownAccount reports whether a removal takes a membership from an account whose own removal a saved plan
// has shown.
func (r *removal) goesWithShownAccount() bool {
	if r.isPurge() || !r.left.GoesWithAccount {
		return false
	}
	return slices.ContainsFunc(r.walk.removals, func(other *removal) bool {
		removesUser := other.object().Kind == model.ObjectUser && !other.isClosing()
		return removesUser && other.left.ID == r.left.ID && r.walk.wasShown(other.resource.ID())
	})
}

// isUnplannedClosing reports whether the run follows a saved plan that has shown neither this closing nor the removal
// of its account.
func (r *removal) isUnplannedClosing() bool {
	w := r.walk
	if !w.run.HasSavedPlan || w.wasShown(r.resource.ID()) {
		return false
	}
	return !slices.ContainsFunc(w.Schedule.ListRemovalIDs(r.left), w.wasShown)
}

func (w *Walk) wasShown(id string) bool {
	planned, isPlanned := w.run.Planned[id]
	return isPlanned && planned.Status != model.Stable
}
