package resolve

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// A deployment is a command whose `undo` is a command. A dependency or a subscriber without `undo` blocks its rollback. Only
// the author knows whether such a command is a build, a reload or a migration, so the loader requires that statement.

// refuseUnstatedUndo refuses each dependency and subscriber of a deployment that has neither `undo` nor `pins`, if a health
// check may start a rollback.
func refuseUnstatedUndo(in entry.Entries, order []int, opts Options, sink *entry.Sink) {
	rollsBack := func(c entry.Check) bool { return c.Undoes && !c.IsAlert() }
	if sink.Count() > 0 || opts.NeverUndoes || !slices.ContainsFunc(in.Checks, rollsBack) {
		return
	}
	isReported := map[model.Pos]bool{} // the items of a loop, and the calls of a task, share their declaration
	for n, deployment := range findDeployments(in.Resources, order) {
		r := &in.Resources[n]
		if deployment == "" || !mayStateUndo(r) || !lacksUndo(r) || isReported[r.Pos] {
			continue
		}
		isReported[r.Pos] = true
		suggestion := "write undo: skip for a build or a test, undo: again for a reload, or undo: COMMAND to take it back; " +
			"for a migration that the previous release cannot work with, write pins: " + deployment
		if call := r.Origin.Call; call != nil && call.IsInline {
			suggestion = "make it a task of its own, and " + suggestion
		}
		sink.Refuse(entry.Subject{ID: in.IDs[n]}.Problem(r.Pos, "it has no undo, so it would block the rollback of "+deployment, suggestion))
	}
}

// findDeployments returns, for each resource, a reference to a deployment that depends on it or refreshes it, or "". Indirect
// dependencies and refreshes count.
func findDeployments(resources []model.Resource, order []int) []string {
	own := func(n int) string {
		r := &resources[n]
		switch {
		case !mayStateUndo(r) || !r.HasUndoCommand():
			return ""
		case r.Signature() != nil:
			return "exec#" + r.Signature().Task
		}
		return r.ID()
	}
	dependents, publishers := make([]string, len(resources)), make([]string, len(resources))
	for _, n := range slices.Backward(order) {
		for _, e := range resources[n].Upstream {
			dependents[e.On] = cmp.Or(dependents[e.On], own(n), dependents[n])
		}
	}
	for _, n := range order {
		for _, e := range resources[n].Upstream {
			if e.Refresh {
				publishers[n] = cmp.Or(publishers[n], own(e.On), publishers[e.On])
			}
		}
		dependents[n] = cmp.Or(publishers[n], dependents[n])
	}
	return dependents
}

// mayStateUndo reports whether r is a command that may run, and that the manifest can give `undo`. An opener and a closer
// need none, and the commands of a role belong to the role.
func mayStateUndo(r *model.Resource) bool {
	mayRun := !r.IsDisabled() || r.LacksValue() || r.OffCause().IsUndecided
	return r.Exec != nil && mayRun && r.Pair == nil && len(r.Origin.Instances) == 0
}

// lacksUndo reports whether the command r may change something, and has neither `undo` nor `pins`.
func lacksUndo(r *model.Resource) bool {
	if r.IsGroup() || len(r.Undo.Pins) > 0 || r.Spec == nil {
		return false
	}
	if waiting, waits := r.Spec.(*model.Waiting); waits {
		return waiting.LacksUndo
	}
	hasUndo := r.SkipsUndo() || r.RunsAgain() || r.HasUndoCommand() || r.Undo.Stays
	return !hasUndo && !r.Spec.About().Check
}
