package supervisor

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
)

// reportAnswers adds the results of the declared health checks to the report. Built-in checks appear only if they
// regressed.
func (s *Supervisor) reportAnswers(answers []verdict.Answer) {
	for _, a := range answers {
		switch {
		case !a.IsSign:
			s.reportCheck(a)
		case !s.judge.IsRegression(a):
			s.noteBadStart(a)
		case !s.run.HasAutoUndo(): // without automatic rollback, built-in checks only warn of a lockout
			s.run.Note(a.DescribeLockOut(), "repair that before you log out; with undo: auto, settle rolls such a run back")
		case s.run.NeedsVerification():
			s.reportCheck(a)
		}
	}
}

// noteBadStart adds a note if a script type changed an object that is now down, but was not healthy before either. A
// service needs no note, because its `steady` property fails the resource.
func (s *Supervisor) noteBadStart(a verdict.Answer) {
	if a.Status() != model.CheckFailed {
		return
	}
	for n := range s.run.Project.Manifest.Resources {
		r := &s.run.Walked.Manifest.Resources[n]
		if r.ID() == a.ID && schedule.RunsScript(r) && s.run.Walked.Results[n].Status == model.Changed {
			s.run.Note(a.ID+" does not stay up: "+a.Err.Error(),
				"see its logs; that causes no undo, because it did not run steadily before")
		}
	}
}

func (s *Supervisor) reportCheck(a verdict.Answer) {
	c := model.CheckReport{ID: a.ID, Pos: a.Pos, Status: a.Status(), DurationMS: a.Duration.Milliseconds()}
	if c.Status == model.CheckFailed {
		c.Reason = s.run.Project.Redactor.RedactPaths(a.Err.Error())
	}
	switch a.Former {
	case model.CheckPassed:
		c.Reason += "; its previous version still passes"
	case model.CheckFailed:
		c.Reason += "; its previous version fails too"
	case model.CheckUnasked:
	}
	if c.Status == model.CheckPassed {
		s.reportAwaited(&c, s.listAwaited(&a))
	}
	c.IsEdited = s.judge.IsEdited(a.ID)
	c.IsEarly = c.Status == model.CheckFailed && s.plansInstanceOf(a.ID) && !s.run.IsKnown(a.ID)
	switch passed, wasAsked := s.judge.Before()[a.ID]; {
	case passed || c.IsEdited:
		c.Before = model.CheckPassed
	case wasAsked:
		c.Before = model.CheckFailed
	}
	s.run.Report().Checks = append(s.run.Report().Checks, c)
}

// reportAwaited discounts a passed health check if a refresh is still owed to the subscribers in awaited. If the task has
// deployed something and left out such a subscriber, the check fails, because nothing has tested that deployment.
func (s *Supervisor) reportAwaited(c *model.CheckReport, awaited []string) {
	if c.Awaits = strings.Join(awaited, ", "); c.Awaits == "" {
		return
	}
	c.Status, c.Reason = model.CheckUnasked, "it may have tested the previous release, because "+c.Awaits+" has not run"
	leftOut := slices.DeleteFunc(awaited, s.hasUnsuccessfulRow) // the row of such a subscriber already fails the task
	if len(leftOut) == 0 {
		return
	}
	if s.hasRestorableChange() {
		c.Status = model.CheckFailed
	}
	s.run.Alert(c.ID+" may have tested the previous release, because a refresh is still owed to "+strings.Join(leftOut, ", "),
		"name each subscriber after the deployment in the call, or call a group that requires the deployment and its subscribers")
}

// hasUnsuccessfulRow reports whether the run has selected the resource id, which then failed, was skipped or was not reached.
func (s *Supervisor) hasUnsuccessfulRow(id string) bool {
	w := s.run.Walked
	for n := range w.Results {
		if w.Manifest.Resources[n].ID() == id {
			return w.Results[n].Status != model.Changed && w.Results[n].Status != model.Stable
		}
	}
	return false
}

// plansInstanceOf reports whether the plan would create a resource in the role instance that defines the health check.
func (s *Supervisor) plansInstanceOf(check string) bool {
	w := s.run.Walked
	hasCheck := func(instance string) bool { return strings.HasPrefix(check, model.CheckPrefix+instance+"/") }
	for n := range w.Decisions {
		creates := w.Decisions[n].Pending && w.Decisions[n].Action == model.ActionCreate
		if creates && slices.ContainsFunc(w.Manifest.Resources[n].Origin.Instances, hasCheck) {
			return true
		}
	}
	return false
}

func (s *Supervisor) reportLockOutByUndo(lost verdict.Answer) {
	s.run.Report().Checks = append(s.run.Report().Checks, model.CheckReport{
		ID: lost.ID, Status: model.CheckFailed, Before: model.CheckPassed,
		Reason: "a part of the undo has taken the access: " + s.run.Project.Redactor.RedactPaths(lost.Err.Error()),
	})
}

// reportAfterUndo adds the health check results after a rollback to the report, including services that the rollback left
// down.
func (s *Supervisor) reportAfterUndo(answers []verdict.Answer) {
	report := s.run.Report()
	for _, a := range s.judge.ListRegressions(answers) {
		if !slices.ContainsFunc(report.Checks, func(c model.CheckReport) bool { return c.ID == a.ID }) {
			report.Checks = append(report.Checks, model.CheckReport{ID: a.ID, Status: model.CheckPassed, Before: model.CheckPassed})
		}
	}
	for i := range report.Checks {
		c := &report.Checks[i]
		at := slices.IndexFunc(answers, func(a verdict.Answer) bool { return a.ID == c.ID })
		switch {
		case at < 0:
		case answers[at].Former == model.CheckPassed: // an edited check: its previous version matches the restored release
			c.AfterUndo = model.CheckPassed
		default:
			c.AfterUndo = answers[at].Status()
		}
	}
}

// reportIrreversible adds notes to a plan about the changes that could not be rolled back.
func (s *Supervisor) reportIrreversible() {
	if !s.run.IsPlan || !s.run.NeedsReversal() {
		return
	}
	report, resources, decisions := s.run.Report(), s.run.Walked.Manifest.Resources, s.run.Walked.Decisions
	for _, note := range undo.NoteIrreversible(resources, decisions, s.run.Redact) {
		note.IsDetail = !s.mayUndoItself()
		report.Warnings = append(report.Warnings, note)
	}
	report.Warnings = append(report.Warnings, undo.NoteBlocked(resources, decisions)...)
}
