package examine

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// addTasks sets the host state from the tasks since the last full apply. A task fails the host if its deployment was
// interrupted, or while a health check that has failed in it has not passed since.
func (p *runHistory) addTasks(h *health.Status, store journal.Store) {
	if h.IsRefused {
		return
	}
	unverified, passes := undo.Locate(store).ListUnverified(), verdict.DecodeLast(store.ReadChecks())
	isFailing := func(id string) bool { return !passes[id] }
	var passed *model.RunRecord // the newest task whose health checks have passed
	for n := range slices.Backward(p.runs) {
		run := &p.runs[n]
		if run.IsWhole() && !run.Running {
			break
		}
		failed := p.listFailedTaskChecks(run)
		if !run.Running && slices.Contains(unverified, run.Run) || slices.ContainsFunc(failed, isFailing) {
			h.State, h.Last, h.Failed, h.Error = health.HostFailed, run, failed, ""
			return
		}
		if passed == nil && run.Outcome.TaskChecks == model.CheckPassed && stateOfRun(run) == health.HostOK {
			passed = run
		}
	}
	if passed != nil && mayBeReplacedByTask(h.Last) && !slices.ContainsFunc(h.Failed, isFailing) {
		h.State, h.Last, h.Failed, h.Error = health.HostOK, passed, nil, ""
	}
}

// listFailedTaskChecks returns the ids of the health checks that a task has left failing.
func (p *runHistory) listFailedTaskChecks(run *model.RunRecord) []string {
	var status health.Status
	if run.Outcome.TaskChecks != model.CheckFailed {
		return nil
	}
	if report := p.readReport(run); report != nil {
		addReport(&status, &model.Report{Checks: report.Checks})
	}
	return status.Failed
}

// mayBeReplacedByTask reports whether a task can replace the result of the last full apply: there was none, or it had a
// failed health check, a rollback or a hold.
func mayBeReplacedByTask(apply *model.RunRecord) bool {
	return apply == nil || apply.Outcome.IsUndone || apply.Outcome.Held+apply.Outcome.FailedChecks > 0
}
