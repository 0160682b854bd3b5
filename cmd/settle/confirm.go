package main

import (
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/model"
)

// confirm shows the plan of an apply and asks whether to apply it. When the answer is yes
// it holds the job to that plan and returns true. Else it writes the plan to the files of
// --report, and the endings say how it went.
func (a *app) confirm(j *job, paths []string) ([]exit.Ending, bool) {
	plan := j.asPlan()
	endings := a.walk(plan, paths)
	report := endings[0].Report
	isDue := report.Pending() > 0 || a.caller.needsEmptyApply() || plan.ReviewsUpgrade()
	if plan.HasPlan() && exit.HasFinished(report) && isDue && a.askToApply(report) {
		j.HoldToShown(&plan.Request)
		return nil, true
	}
	if report.ExitCode == exit.Failed && !report.IsOnlyUnmet() {
		a.caller.reportFailedPlan()
	}
	if a.err.IsDeclined {
		endings[0].Declined = true
		endings[0].Finish()
	}
	a.writeReports(j.report.Report, &endings[0])
	return endings, false
}

// asPlan returns the plan that comes before an apply.
func (j *job) asPlan() *job {
	plan := *j
	plan.Mode, plan.KeepPlan, plan.DetailedExitcode, plan.report.Report = mode.Plan, true, false, nil
	if j.Remote != nil { // copy it, because the plan overwrites PlannedTerms, which the apply still needs
		plan.Remote = new(*j.Remote)
	}
	return &plan
}

// askToApply asks whether to apply a plan that was just shown.
func (a *app) askToApply(plan *model.Report) bool {
	a.out.Flush()
	return a.caller.confirm(plan)
}
