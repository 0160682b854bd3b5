package run

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// A rehearsal is a dry run that is compared with a saved plan. It finds the differences that would stop the apply midway,
// so that a run over ssh can stop before any host changes.

// warnOfRefusal adds a warning to a plan that the apply will refuse to start.
func (m *runState) warnOfRefusal(l *scope.Project, message, suggestion string) {
	l.Warn("apply will refuse: "+message, suggestion)
	if m.refusal == nil {
		m.refusal = new(l.Report.Warnings[len(l.Report.Warnings)-1])
	}
}

// Plan returns the plan made by a request with KeepPlan, or nil if the plan is incomplete.
func (j *Request) Plan() *model.SavedPlan { return j.made }

// RehearseAfterReboot makes the request a dry run of the part of a saved plan that remains after a reboot. Only the per-resource
// decisions are compared, because the state and the facts have changed since the plan was checked.
func (j *Request) RehearseAfterReboot(saved *model.SavedPlan) {
	j.HoldToSaved(saved)
	j.saved, j.Refresh = nil, nil // these refreshes are already in the journal
	j.Prune, j.PruneNow = saved.Prune, saved.Removal == orderOf[true]
}

func (j *Request) isRehearsal() bool { return j.Mode == mode.Plan && j.planned != nil }

// sumTerms returns the HMAC of each entry in r.Terms.
func (r *Remote) sumTerms(sum model.KeyedSum) map[string]string {
	sums := map[string]string{}
	for name, text := range r.Terms {
		sums[name] = sum(text)
	}
	return sums
}

// describeOtherTerms returns a message listing the Terms that changed since the plan was saved, or "".
func (j *Request) describeOtherTerms(sum model.KeyedSum) string {
	var changed []string
	remote := j.remote()
	for _, name := range slices.Sorted(maps.Keys(remote.PlannedTerms)) {
		if sum(remote.Terms[name]) != remote.PlannedTerms[name] {
			changed = append(changed, "its "+name+" changed")
		}
	}
	return strings.Join(changed, "; ")
}

// rehearse is the engine.Act for a dry run of a saved plan. Like the apply, it skips optional changes that the plan did not
// show.
func (r *run) rehearse(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
	o, rest := engine.Preview(ctx, t)
	if o.Change.Optional && r.planned[t.ID].Status == model.Stable {
		return model.Result{ID: o.ID, Status: model.Stable}, nil
	}
	return o, rest
}

// checkRehearsal returns a refusal if the apply would not carry out the saved plan exactly.
func (r *run) checkRehearsal() *exit.Refusal {
	if r.state.refusal != nil {
		return exit.Refuse(exit.Stale, "%s", r.state.refusal.String())
	}
	if r.state.isBusy && r.LockTimeout == 0 {
		return exit.Refuse(exit.Stale, "another apply is running: try again later, or give --lock-timeout")
	}
	sum, isRest := r.sum(false), r.saved == nil
	now := model.SavePlan(r.l.Manifest, nil, "", r.Selection, r.last.Decisions, sum)
	for i, d := range now.Decisions {
		what := describeDifference(r.planned[d.ID], d, isRest)
		if what == "" {
			continue
		}
		if isRest {
			what = "after the reboot " + what
		}
		return r.refuseStale(strings.TrimSuffix(d.ID+": "+what+": "+r.l.Redactor.Redact(r.last.Decisions[i].Reason), ": "))
	}
	current := now.DecisionsByID()
	for _, id := range slices.Sorted(maps.Keys(r.planned)) {
		if _, isThere := current[id]; !isThere && !isRest && r.planned[id].Status == model.WouldRun {
			return r.refuseStale(id + ": the plan would change it, and this run would not")
		}
	}
	return nil
}

// describeDifference describes how a resource's decision differs from the saved plan, or returns "" if the plan allows it.
// After a reboot (isRest), a change that is no longer needed is allowed.
func describeDifference(was, now model.SavedDecision, isRest bool) string {
	switch {
	case !was.Status.IsDue() && now.Status.IsDue():
		return "it would change, which the plan did not show"
	case !now.Status.IsDue() && (isRest || was.Status == model.MayRun || was.Status == now.Status):
		return ""
	case now.Status == model.Stable && was.Status.IsDue():
		return "the plan would change it, and now it is unchanged"
	case !now.Status.IsDue():
		return "the plan has decided it otherwise"
	case was.Edited && now.Diff != "":
		return "its file was changed after the plan was made"
	case !was.AllowsInputs(now.Inputs):
		return "its inputs changed since the plan was made"
	case !allowsChange(was, now):
		return "it would make another change than the plan showed"
	}
	return ""
}

// allowsChange reports whether the saved decision covers the change in the current decision. Both must need a change.
func allowsChange(was, now model.SavedDecision) bool {
	if len(was.Steps) > 0 {
		return !slices.ContainsFunc(now.Steps, func(step string) bool { return !slices.Contains(was.Steps, step) })
	}
	return was.Status == model.MayRun || was.Diff == now.Diff
}
