package examine

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
)

// addTasks sets the host state from the newest task since the last full apply that has run a health check, or that was
// interrupted before its deployment was verified. A task does not make up for a resource that has failed in that apply.
func (p *runHistory) addTasks(h *health.Status, records undo.Store) {
	if h.IsRefused {
		return
	}
	unverified := records.ListUnverified()
	for n := range slices.Backward(p.runs) {
		switch run := &p.runs[n]; {
		case run.Running:
		case run.IsWhole():
			return
		case run.Outcome.TaskChecks == model.CheckFailed && !run.Outcome.IsUndone, slices.Contains(unverified, run.Run):
			h.State, h.Last, h.Failed = health.HostFailed, run, nil
			if report := p.readReport(run); report != nil {
				addReport(h, report)
			}
			return
		case run.Outcome.TaskChecks == model.CheckPassed && stateOfRun(run) == health.HostOK:
			if p.isRepairedBy(h, run) {
				h.State, h.Last, h.Failed, h.Error = health.HostOK, run, nil, ""
			}
			return
		}
	}
}

// isRepairedBy reports whether a successful task replaces the result of the last full apply: there was none, or it has failed
// only by a rollback, a hold, or health checks that have passed in the task.
func (p *runHistory) isRepairedBy(h *health.Status, task *model.RunRecord) bool {
	if h.Last == nil {
		return true
	}
	if outcome := h.Last.Outcome; !outcome.IsUndone && outcome.Held+outcome.FailedChecks == 0 {
		return false
	}
	var checks []model.CheckReport
	if report := p.readReport(task); report != nil {
		checks = report.Checks
	}
	return !slices.ContainsFunc(h.Failed, func(id string) bool {
		return !slices.ContainsFunc(checks, func(c model.CheckReport) bool { return c.ID == id && c.Status == model.CheckPassed })
	})
}
