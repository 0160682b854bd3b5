package supervisor

import (
	"context"
	"errors"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/sshd"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// undoRun takes back what an order names. The undo is judged too, and more goes back as long as it has made
// something worse. atEnd are the answers at the end of the run.
func (s *Supervisor) undoRun(ctx context.Context, order undo.Order, atEnd []verdict.Answer) error {
	s.nameLostAdmins(&order, atEnd)
	order.HasMoved = order.Login == "" && s.hasLogin() && s.opts.Login.HasMoved()
	s.spareLogin(&order, atEnd)
	unsealed := s.recorder.Seal(ctx, undo.VerdictNone, false)
	err := s.followOrder(ctx, order)
	errs := []error{unsealed, err}
	answers := s.askAfterUndo(ctx)
	follow := func(further undo.Order) {
		err := s.followOrder(ctx, further)
		errs = append(errs, err)
		answers = s.askAfterUndo(ctx)
	}

	// What has stayed may have needed what has gone back.
	if broken := s.listBroken(atEnd, answers); len(broken) > 0 && order.Only != nil {
		rest := order
		rest.Only = nil
		steps := len(s.opts.Report.Undo.Resources)
		follow(rest)
		hasActed := func(step model.ResourceReport) bool { return step.Status != model.Stable }
		if report := s.opts.Report.Undo; slices.ContainsFunc(report.Resources[steps:], hasActed) { // else the rest is pinned
			report.Broken = broken
		}
	}
	if lost := s.findLockOut(answers); lost != nil && !order.IsLockOut() {
		s.reportLockOutByUndo(*lost)
		rest := s.newOrderForRun(append(slices.Clone(order.Worse), lost.ID), lost.Account)
		s.nameLostAdmins(&rest, answers)
		follow(rest)
	}
	for tried := []string{order.Login}; ; {
		name := s.guesses.FindFallback(s.listWorse(answers), tried)
		if name == "" {
			break
		}
		s.opts.Insist("the undo has left no admin, so it tries to give "+name+" access again", "let another admin in first")
		follow(s.newOrderForRun(s.opts.Report.Undo.Worse, name))
		tried = append(tried, name)
	}
	s.reportAfterUndo(answers)
	return errors.Join(errs...)
}

// listBroken returns the ids of the checks and services that were not worse at the end of the run, and are after
// its undo. It returns none after a lock-out, whose order takes back more.
func (s *Supervisor) listBroken(atEnd, afterUndo []verdict.Answer) (ids []string) {
	if s.findLockOut(afterUndo) != nil {
		return nil
	}
	wasWorse := map[string]bool{}
	for _, a := range s.listWorse(atEnd) {
		wasWorse[a.ID] = true
	}
	for _, a := range s.listWorse(afterUndo) {
		if a.Undoes && !wasWorse[a.ID] {
			ids = append(ids, a.ID)
		}
	}
	return ids
}

func (s *Supervisor) nameLostAdmins(order *undo.Order, answers []verdict.Answer) {
	isLastResort := s.guesses.NameLost(order, answers, s.recorder.Record().HasChangedAccount)
	if isLastResort {
		s.opts.Insist("no other admin is meant to stay, so the undo gives "+order.Login+" access again",
			"let another admin in first, or apply with --again --undo manual")
	}
}

// findLockOut returns the first answer that tells of a lock-out, or nil.
func (s *Supervisor) findLockOut(answers []verdict.Answer) *verdict.Answer {
	for _, a := range s.listWorse(answers) {
		if a.IsOfAccess() {
			return &a
		}
	}
	return nil
}

// followOrder takes back a part of this run. What has stayed may then lock the admins out.
func (s *Supervisor) followOrder(ctx context.Context, order undo.Order) error {
	wasLockedOut := s.access.tests.IsLockOut()
	s.saveOpenAccess(s.recorder.Record().Run())
	err := s.takeBack(ctx, s.recorder.Record(), order)
	if isLockedOut := s.isLockedOut(ctx); wasLockedOut || !isLockedOut {
		return err
	}
	more := s.undoLayers(ctx, s.recorder.Record())
	return errors.Join(err, more)
}

// joinReports adds an earlier undo of the same run to a report.
func joinReports(earlier, last *model.UndoReport) *model.UndoReport {
	if earlier == nil || earlier.Run != last.Run {
		return last
	}
	join := func(a, b []string) []string { return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b)))) }
	isListed := func(id string) bool { return slices.Contains(earlier.Worse, id) }
	last.Worse = slices.Concat(earlier.Worse, slices.DeleteFunc(slices.Clone(last.Worse), isListed))
	last.Broken = earlier.Broken
	last.Resources = slices.Concat(earlier.Resources, last.Resources)
	last.Secrets, last.Readmitted = join(earlier.Secrets, last.Secrets), join(earlier.Readmitted, last.Readmitted)
	return last
}

// askAfterUndo asks the login and the checks again.
func (s *Supervisor) askAfterUndo(ctx context.Context) (answers []verdict.Answer) {
	if s.hasLogin() {
		answers = append(answers, s.confirmLoginAfterUndo(ctx))
	}
	isForeseen := func(id string) bool { return id == model.CheckAdmin || id == model.CheckSudo }
	if slices.ContainsFunc(s.opts.Report.Undo.Worse, isForeseen) {
		answers = append(answers, s.judge.ForeseeAdmins(ctx)...)
	}
	return append(answers, s.judge.AskAgain(ctx)...)
}

// continueUndo finishes an undo that was killed, before the walk.
func (s *Supervisor) continueUndo(ctx context.Context, open *undo.Record) error {
	if err := s.opts.PassGate(ctx); err != nil {
		return err
	}
	s.opts.Inform("continuing the undo of run " + open.Run())
	if open.Unfinished().Layer > 0 { // as in undoLayers
		ctx = context.WithoutCancel(ctx)
	}
	err := s.takeBack(ctx, open, *open.Unfinished())
	*s.opts.Memory = s.opts.Journal.Memory()
	return err
}

// repeatRefreshes gives the refreshes that have failed in the undo of the hold, before the walk. Their
// subscribers are skipped while the hold lasts.
func (s *Supervisor) repeatRefreshes(ctx context.Context) error {
	hasJustUndone := s.opts.Report.Undo != nil
	if !s.hold.isInForce || s.opts.HasSavedPlan || hasJustUndone {
		return nil
	}
	record, order := undo.Locate(s.opts.State).FindOwing(s.hold.stored, s.opts.Memory.Owed)
	if record == nil {
		return nil
	}
	if s.opts.Journal == nil {
		s.opts.Note("the apply first repeats the refreshes that have failed in the undo of run "+record.Run()+
			", which this plan does not show", "settle owed lists them")
		return nil
	}
	err := s.takeBack(ctx, record, order)
	*s.opts.Memory = s.opts.Journal.Memory()
	return err
}

// takeBack runs one undo within an apply, and adds it to Report.Undo.
func (s *Supervisor) takeBack(ctx context.Context, record *undo.Record, order undo.Order) error {
	redactor, _ := secret.New(slices.Concat(record.Secrets, s.opts.Project().Secrets))
	result, err := undo.Run(ctx, record, order, undo.Options{
		RunID: s.opts.Report.Run, State: s.opts.State, Journal: s.opts.Journal, Leavers: s.guesses, Whole: s.findWhole(),
		Reversers: s.opts.NewReversers(redactor), Redact: redactor.RedactPaths, WaitingRemovals: s.listWaitingRemovals(),
	})
	if s.mayHaveReadWrongFiles(ctx, order, result.Report.Stayed) {
		_ = sshd.Reload() // the machine may have another server
	}
	for n := range result.Results {
		step := model.NewResourceReport(&result.Steps[n], &result.Results[n], redactor.RedactPaths)
		result.Report.Resources = append(result.Report.Resources, step)
	}
	s.opts.Report.Undo = joinReports(s.opts.Report.Undo, result.Report)
	s.access.isFresh.Store(false)
	return err
}

// listWaitingRemovals returns the ids of the removals that the run has skipped.
func (s *Supervisor) listWaitingRemovals() (ids []string) {
	for n := range s.walked.Decisions {
		if o := &s.walked.Decisions[n]; s.walked.Manifest.Resources[n].Removal && o.Status == model.Skipped {
			ids = append(ids, o.ID)
		}
	}
	return ids
}
