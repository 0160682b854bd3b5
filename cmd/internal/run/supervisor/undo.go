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

// undoRun takes back what an order names, and more as long as that leaves no admin. answers are those after the run.
func (s *Supervisor) undoRun(ctx context.Context, order undo.Order, answers []verdict.Answer) error {
	s.nameLostAdmins(&order, answers)
	order.HasMoved = order.Login == "" && s.hasLogin() && s.opts.Login.HasMoved()
	unsealed := s.recorder.Seal(ctx, undo.VerdictNone, false)
	err := s.takeBack(ctx, s.recorder.Record(), order)
	errs := []error{unsealed, err}
	answers = s.askAfterUndo(ctx)

	if lost := s.findLockOut(answers); lost != nil && !order.IsLockOut() {
		err = s.undoRest(ctx, order.Worse, *lost, answers)
		errs = append(errs, err)
		answers = s.askAfterUndo(ctx)
	}

	for tried := []string{order.Login}; ; {
		name := s.guesses.FindFallback(s.listWorse(answers), tried)
		if name == "" {
			break
		}
		s.opts.Insist("the undo has left no admin, so it tries to give "+name+" access again", "let another admin in first")
		err = s.undoMore(ctx, s.newOrderForRun(s.opts.Report.Undo.Worse, name))
		errs = append(errs, err)
		answers = s.askAfterUndo(ctx)
		tried = append(tried, name)
	}
	s.reportAfterUndo(answers)
	return errors.Join(errs...)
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

// undoRest takes back the rest of a run whose undo has locked the admins out: what has stayed needed what has gone back.
func (s *Supervisor) undoRest(ctx context.Context, worse []string, lost verdict.Answer, answers []verdict.Answer) error {
	s.opts.Report.Checks = append(s.opts.Report.Checks, model.CheckReport{
		ID: lost.ID, Status: model.CheckFailed, Before: model.CheckPassed,
		Reason: "a part of the undo has taken the access: " + s.opts.Project().Redactor.RedactPaths(lost.Err.Error()),
	})
	order := s.newOrderForRun(append(slices.Clone(worse), lost.ID), lost.Account)
	s.nameLostAdmins(&order, answers)
	return s.undoMore(ctx, order)
}

// undoMore follows another order, and adds it to the report of the first undo.
func (s *Supervisor) undoMore(ctx context.Context, order undo.Order) error {
	first := s.opts.Report.Undo
	err := s.takeBack(ctx, s.recorder.Record(), order)
	both := s.opts.Report.Undo
	both.Resources = slices.Concat(first.Resources, both.Resources)
	both.Secrets = slices.Compact(slices.Sorted(slices.Values(slices.Concat(first.Secrets, both.Secrets))))
	return err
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

// takeBack runs one undo within an apply, and sets Report.Undo.
func (s *Supervisor) takeBack(ctx context.Context, record *undo.Record, order undo.Order) error {
	redactor, _ := secret.New(slices.Concat(record.Secrets, s.opts.Project().Secrets))
	result, err := undo.Run(ctx, record, order, undo.Options{
		RunID: s.opts.Report.Run, State: s.opts.State, Journal: s.opts.Journal, Leavers: s.guesses,
		Reversers: s.opts.NewReversers(redactor), Redact: redactor.RedactPaths, WaitingRemovals: s.listWaitingRemovals(),
	})
	if s.mayHaveReadWrongFiles(ctx, order, result.Report.Stayed) {
		_ = sshd.Reload() // the machine may have another server
	}
	for n := range result.Results {
		step := model.NewResourceReport(&result.Steps[n], &result.Results[n], redactor.RedactPaths)
		result.Report.Resources = append(result.Report.Resources, step)
	}
	s.opts.Report.Undo = result.Report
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
