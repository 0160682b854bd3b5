package engine

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/model"
)

// ErrDiffers is the error of a walk that was stopped because a resource no longer
// matches the saved plan.
type ErrDiffers struct {
	ID         string
	Difference string   // between the plan and this run
	Earlier    []string // resources that acted before, and that this one does not depend on
}

// Error names the resource, the difference, and what may have caused it.
func (e *ErrDiffers) Error() string {
	message := e.ID + ": " + e.Difference
	if len(e.Earlier) > 0 {
		message += "; add require if it depends on " + model.ListPaths(e.Earlier)
	}
	return message
}

// listEarlier returns the resources that have acted and on which resource n does not depend.
func (w *walk) listEarlier(n int) (ids []string) {
	for i := range w.results {
		if w.results[i].Acted && !slices.ContainsFunc(w.m.Resources[n].Upstream, func(e model.Edge) bool { return e.On == i }) {
			ids = append(ids, w.results[i].ID)
		}
	}
	return ids
}

var words = map[model.Status]string{
	model.Stable: "it is unchanged", model.WouldRun: "it would run", model.WouldRefresh: "it would be refreshed",
	model.MayRun: "it may run", model.Failed: "it cannot be decided", model.Skipped: "it is skipped",
	model.NotReached: "nothing of it",
}

// Hold returns an Act that applies each resource as long as its decision matches the
// saved plan. A resource that may run may also be stable. Failures of this run are
// the only accepted difference, because a plan cannot foresee them: a failure skips
// its dependents, and an ignored one does not refresh its subscribers.
func Hold(planned map[string]model.SavedDecision, sum model.KeyedSum) Act {
	return func(ctx context.Context, t Task) (model.Result, Rest) {
		o, rest := Apply(ctx, t)
		was := planned[o.ID].Status
		notRefreshed := was == model.WouldRefresh && t.Ask.Refresh == model.No && t.Ignored != ""
		var same bool
		var now string
		switch {
		case o.Status == model.Interrupted:
			return o, nil
		case o.Status == model.Failed:
			same, now = was == model.Failed || notRefreshed, "cannot be decided: "+o.Reason
		case rest == nil:
			same, now = was == model.Stable || notRefreshed, "is unchanged: "+o.Reason
		default:
			same, now = was == model.WouldRun || was == model.WouldRefresh, "would run: "+o.Reason
		}
		difference := "the plan said " + words[was] + ", now it " + now
		if same && rest != nil && !planned[o.ID].ShowedDiff(o.Sums.Diff, sum) {
			same, difference = false, "it would make another change than the plan showed: "+o.Reason
		}
		same = same || was == model.MayRun
		if same && rest != nil && !planned[o.ID].AllowsInputs(o.Sums.Inputs) {
			same, difference = false, "its inputs changed since the plan was made"
		}
		if same {
			return o, rest
		}
		o.Status, o.Settles = model.NotReached, false
		o.Stop = &ErrDiffers{ID: o.ID, Difference: difference}
		return o, nil
	}
}
