package engine

import (
	"context"
	"errors"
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

var words = map[model.Status]string{
	model.Stable: "it is unchanged", model.WouldRun: "it would run", model.WouldRefresh: "it would be refreshed",
	model.MayRun: "it may run", model.Failed: "it cannot be decided", model.Skipped: "it is skipped",
	model.NotReached: "nothing of it",
}

// Hold returns an Act that applies each resource as long as its decision matches the saved plan.
// A resource that may run may also be stable, and so may one whose work an earlier resource has
// done. A plan cannot foresee failures, so they are reported as without one. After a failure, a
// resource that differs from the plan fails too, and the others go on. A closer is never refused.
func Hold(planned map[string]model.SavedDecision, sum model.KeyedSum) Act {
	approve := newApproval(planned, sum)
	return func(ctx context.Context, t Node) (model.Result, Rest) {
		was := planned[t.ID]
		t.Ask.Peers = holdPeers(t.Ask.Peers, was, planned)
		o, rest := Apply(ctx, t)
		var difference string
		switch {
		case t.Resource.IsCloser():
			return o, rest
		case o.Status == model.Interrupted, o.Status == model.Failed:
			return o, nil
		case rest == nil && allowsNoChange(was.Status, &t, &o):
			return o, nil
		case rest == nil:
			difference = "the plan said " + words[was.Status] + ", now it is unchanged: " + o.Reason
		case was.Status == model.Stable && o.Change.Optional:
			return model.Result{ID: o.ID, Status: model.Stable, Reason: "left to the next run: " + o.Reason}, nil
		case !was.Status.IsDue():
			difference = "the plan said " + words[was.Status] + ", now it would run: " + o.Reason
		default:
			if difference = compareChange(was, &o, sum, approve); difference == "" {
				return o, holdSteps(was, rest, approve)
			}
		}
		return refuse(&t, o, planned, difference), nil
	}
}

// allowsNoChange reports whether a plan holds for a resource that turns out to be stable. An onlyif
// that says no, or an object that has to stay, does not tell that the work is done.
func allowsNoChange(was model.Status, t *Node, o *model.Result) bool {
	switch {
	case was == model.Stable, was == model.MayRun:
		return true
	case was == model.WouldRefresh && t.Ask.Refresh.Due == model.No && t.Ignored != "":
		return true
	}
	return was.IsDue() && t.follows && o.Keep == "" && !slices.Contains(o.Causes, model.Cause{Kind: model.CauseGuard, Property: "onlyif"})
}

// refuse returns the result of a resource that differs from the plan.
func refuse(t *Node, o model.Result, planned map[string]model.SavedDecision, difference string) model.Result {
	o.Settles = false
	switch {
	case planned[t.failedTurn].Status == model.WouldRun:
		return failed(t.Resource, o, errors.New("the plan showed its change after that of "+t.failedTurn+", which was not made"))
	case t.failure != "" && planned[t.failure].Status != model.Failed:
		return failed(t.Resource, o, errors.New("left as it is after the failure of "+t.failure+": "+difference))
	}
	o.Status, o.Stop = model.NotReached, &ErrDiffers{ID: o.ID, Difference: difference}
	return o
}

const anotherChange = "it would make another change than the plan showed: "

// compareChange says how the change of a resource differs from the planned one, "" when the
// plan allows it.
func compareChange(planned model.SavedDecision, o *model.Result, sum model.KeyedSum, approve approval) string {
	switch {
	case !planned.AllowsInputs(o.Change.InputSum):
		return "its inputs changed since the plan was made: " + o.Reason
	case planned.Edited && o.Change.DiffSum != "":
		return "its file was changed after the plan was made: " + o.Reason
	case o.Change.Shared != nil && len(planned.Steps) > 0:
		if err := approve(o.Change.Shared.Steps); err != nil {
			return err.Error()
		}
	case o.Change.Shared != nil && !o.Change.Shared.AlwaysKnown: // the plan said that it could not know the steps
	case planned.Status != model.MayRun && !planned.ShowedDiff(o.Change.DiffSum, sum):
		return anotherChange + o.Reason
	}
	return ""
}

// approval returns an error that names the steps which a plan did not show.
type approval func(steps []string) error

func newApproval(planned map[string]model.SavedDecision, sum model.KeyedSum) approval {
	shown := map[string]bool{}
	for _, d := range planned {
		for _, step := range d.Steps {
			shown[step] = true
		}
	}
	return func(steps []string) error {
		others := slices.DeleteFunc(slices.Clone(steps), func(step string) bool { return shown[sum(step)] })
		if len(others) == 0 {
			return nil
		}
		return errors.New(anotherChange + model.ListPaths(others))
	}
}

// holdSteps returns work that stops the walk before a step that the plan did not show. A
// resource may find other steps while it acts, as after an update of the package index.
func holdSteps(planned model.SavedDecision, rest Rest, approve approval) Rest {
	if len(planned.Steps) == 0 {
		return rest
	}
	return func(ctx context.Context, stage model.Stage) model.Result {
		var refused error
		stage.Approve = func(steps []string) error {
			refused = approve(steps)
			return refused
		}
		o := rest(ctx, stage)
		if refused != nil {
			o.Stop = &ErrDiffers{ID: o.ID, Difference: refused.Error()}
		}
		return o
	}
}
