package resolve

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// A deployment is a command whose `undo` is a command. Its rollback depends on the commands around it. Only the author knows
// whether such a command is a build, a reload or a migration, so the loader requires that statement.

// refuseUnstatedUndo refuses each command that findDeployments relates to a deployment, and that has neither `undo` nor `pins`,
// if a health check may start a rollback.
func refuseUnstatedUndo(in entry.Entries, order []int, opts Options, sink *entry.Sink) {
	rollsBack := func(c entry.Check) bool { return c.Undoes && !c.IsAlert() }
	if sink.Count() > 0 || opts.NeverUndoes || !slices.ContainsFunc(in.Checks, rollsBack) {
		return
	}
	isReported := map[model.Pos]bool{} // the items of a loop, and the calls of a task, share their declaration
	for n, deployment := range findDeployments(in, order) {
		r := &in.Resources[n]
		if deployment == "" || !mayStateUndo(r) || !lacksUndo(r) || isReported[r.Pos] {
			continue
		}
		isReported[r.Pos] = true
		suggestion := "write undo: skip if it leaves nothing to take back, as a build or a test does, undo: again for a reload, " +
			"or undo: COMMAND; " +
			"for a migration that the previous release cannot work with, write pins: " + deployment
		sink.Refuse(entry.Subject{ID: in.IDs[n]}.Problem(r.Pos, "it has no undo, which a rollback of "+deployment+" needs", suggestion))
	}
}

// findDeployments returns, for each resource, a reference to a deployment that depends on it, refreshes it, or follows it in a
// list of tasks, or "". Indirect relations count.
func findDeployments(in entry.Entries, order []int) []string {
	s := newDeploymentSearch(in)
	for n := range in.Resources {
		s.markBefore(n)
	}
	related, refreshedBy := make([]string, len(in.Resources)), make([]string, len(in.Resources))
	for _, n := range order {
		for _, e := range in.Resources[n].Upstream {
			if e.Refresh {
				refreshedBy[n] = cmp.Or(refreshedBy[n], nameDeployment(&in.Resources[e.On]), refreshedBy[e.On])
			}
		}
		related[n] = cmp.Or(refreshedBy[n], s.later[n])
	}
	return related
}

// nameDeployment returns the reference to r that `pins` needs, or "" if r is no deployment.
func nameDeployment(r *model.Resource) string {
	switch {
	case !mayStateUndo(r) || !r.HasUndoCommand():
		return ""
	case r.Signature() != nil:
		return "exec#" + r.Signature().Task
	}
	return r.ID()
}

// deploymentSearch finds the resources that run before a deployment.
type deploymentSearch struct {
	resources []model.Resource
	indexes   map[string]int // by id
	runs      map[int]string // caches findDeployment
	later     []string       // for each resource, a deployment that runs after it, or ""
}

func newDeploymentSearch(in entry.Entries) *deploymentSearch {
	s := &deploymentSearch{resources: in.Resources, indexes: map[string]int{}, runs: map[int]string{}, later: make([]string, len(in.IDs))}
	for n, id := range in.IDs {
		s.indexes[id] = n
	}
	return s
}

// listUpstream returns the direct dependencies of resource n, which include the steps of a list.
func (s *deploymentSearch) listUpstream(n int) (list []int) {
	for _, e := range s.resources[n].Upstream {
		list = append(list, e.On)
	}
	return append(list, s.listSteps(n)...)
}

func (s *deploymentSearch) listSteps(n int) (list []int) {
	for _, step := range s.resources[n].Steps() {
		for _, id := range step.IDs {
			if at, exists := s.indexes[id]; exists {
				list = append(list, at)
			}
		}
	}
	return list
}

// findDeployment returns a deployment that a call of resource n runs, or "".
func (s *deploymentSearch) findDeployment(n int) string {
	found, isKnown := s.runs[n]
	if isKnown {
		return found
	}
	found = nameDeployment(&s.resources[n])
	s.runs[n] = found // so that the search ends in a cycle of lists
	for _, on := range s.listUpstream(n) {
		found = cmp.Or(found, s.findDeployment(on))
	}
	s.runs[n] = found
	return found
}

// markBefore marks the dependencies of n if n is a deployment, and the steps before a deployment if n is a list.
func (s *deploymentSearch) markBefore(n int) {
	if deployment := nameDeployment(&s.resources[n]); deployment != "" {
		for _, on := range s.listUpstream(n) {
			s.mark(on, deployment)
		}
	}
	deployment := ""
	for _, step := range slices.Backward(s.listSteps(n)) {
		s.mark(step, deployment)
		deployment = cmp.Or(s.findDeployment(step), deployment)
	}
}

// mark records that the deployment runs after resource n and its dependencies.
func (s *deploymentSearch) mark(n int, deployment string) {
	if deployment == "" || s.later[n] != "" {
		return
	}
	s.later[n] = deployment
	for _, on := range s.listUpstream(n) {
		s.mark(on, deployment)
	}
}

// mayStateUndo reports whether r is a command that may run, and that the manifest can give `undo`. An opener and a closer
// need none, and the commands of a role belong to the role.
func mayStateUndo(r *model.Resource) bool {
	return r.Exec != nil && r.MayRun() && r.Pair == nil && len(r.Origin.Instances) == 0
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
