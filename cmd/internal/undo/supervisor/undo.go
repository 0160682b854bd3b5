package supervisor

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout"
	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// undoGuardingLogin rolls back the changes that order selects. If that locks the admins out, it continues with a lockout
// rollback.
func (s *Supervisor) undoGuardingLogin(ctx context.Context, order undo.Order) error {
	wasLockedOut := s.logins.IsLockOut()
	s.logins.SaveBaseline(s.run.Record().Run())
	err := s.rollBack(ctx, s.run.Record(), order)
	if isLockedOut := s.logins.TestLockOut(ctx); wasLockedOut || !isLockedOut {
		return err
	}
	more := s.undoLayers(ctx, s.run.Record())
	return errors.Join(err, more)
}

// joinReports merges the reports of two rollbacks of the same run. For different runs it returns last.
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

// verifyAfterUndo reruns the login test and the health checks after a rollback.
func (s *Supervisor) verifyAfterUndo(ctx context.Context) []verdict.Answer {
	answers := s.logins.VerifyLoginAfterUndo(ctx)
	return append(answers, s.judge.RunChecksAfterUndo(ctx)...)
}

// checkFirewall is the id of the built-in check that fails if a rollback has left a declared firewall without rules.
const checkFirewall = model.CheckPrefix + "settle/firewall"

// verifyFirewalls reports checkFirewall if it fails. It runs last, because a later step may load the rules again.
func (s *Supervisor) verifyFirewalls(ctx context.Context) {
	if lost := lockout.FindLostFirewalls(ctx, s.run, s.undone); len(lost) > 0 {
		s.run.Report().Checks = append(s.run.Report().Checks, model.CheckReport{
			ID: checkFirewall, Status: model.CheckFailed, AfterUndo: model.CheckFailed, Reason: strings.Join(lost, "; "),
		})
	}
}

// continueUndo finishes an interrupted rollback before the run makes its own changes.
func (s *Supervisor) continueUndo(ctx context.Context, open *undo.Record) error {
	if err := s.run.AwaitBeforeHook(ctx); err != nil {
		return err
	}
	s.run.Progress.Inform("continuing the undo of run " + open.Run())
	if open.Unfinished().Layer > 0 { // a lockout rollback ignores signals; see undoLayers
		ctx = context.WithoutCancel(ctx)
	}
	order := *open.Unfinished()
	err := s.rollBack(ctx, open, order)
	if err == nil && ctx.Err() == nil && s.logins.FindUnfinishedUndoID() == "" {
		err = undo.Locate(s.run.State()).Close(open)
	}
	if !order.EndsLockOut() { // the checks have failed in an earlier run, so this run does not count as rolled back
		s.run.Report().Undo.Worse = nil
	}
	*s.run.Memory = s.run.Journal.Memory()
	return err
}

// repeatRefreshes retries the refreshes that failed during an earlier rollback. The run itself would not retry them,
// because the hold skips those resources.
func (s *Supervisor) repeatRefreshes(ctx context.Context) error {
	hasJustUndone := s.resumed != nil // that rollback has already tried the refreshes
	if s.run.HasSavedPlan || hasJustUndone {
		return nil
	}
	record, order := s.findPendingRefreshes()
	if record == nil {
		return nil
	}
	if s.run.Journal == nil {
		s.run.Note("the apply first repeats the refreshes that have failed in the undo of run "+record.Run()+
			", which this plan does not show", "settle owed lists them")
		return nil
	}
	err := s.rollBack(ctx, record, order)
	*s.run.Memory = s.run.Journal.Memory()
	return err
}

// findPendingRefreshes returns the record of an active hold whose rollback left a refresh pending, and the Order that retries it. The
// record is nil if there is none.
func (s *Supervisor) findPendingRefreshes() (*undo.Record, undo.Order) {
	for _, h := range slices.Backward(s.holds) {
		if record, order := undo.Locate(s.run.State()).FindPendingRefreshes(h.stored, s.run.Memory.Owed); h.isInForce && record != nil {
			return record, order
		}
	}
	return nil, undo.Order{}
}

// rollBack runs one rollback within an apply, and adds the result to Report.Undo.
func (s *Supervisor) rollBack(ctx context.Context, record *undo.Record, order undo.Order) error {
	redactor, _ := secret.New(slices.Concat(record.Secrets, s.run.Project.Secrets))
	result, err := undo.Run(ctx, record, order, undo.Options{
		RunID: s.run.Report().Run, State: s.run.State(), Journal: s.run.Journal, Logins: lockout.RuleOnUndo, Whole: s.run.FindWhole(),
		Reversers: s.run.NewTable(redactor).Reversers, Redact: redactor.RedactPaths, WaitingRemovals: s.listWaitingRemovals(),
		FollowsHold: len(s.holds) > 0 && !order.OnlyRefreshes,
		Digester:    s.digester(),
		ReadSums:    func() checkout.Sums { return s.sumInitialInputs(context.WithoutCancel(ctx)) },

		OffersTerminal: s.run.Rules.OffersTerminalToUndo,
	})
	s.undone = append(s.undone, result.Changed...)
	s.logins.AfterUndo(ctx, order, result.Report.Stayed)
	for n := range result.Results {
		step := model.NewResourceReport(&result.Steps[n], &result.Results[n], redactor.RedactPaths)
		result.Report.Resources = append(result.Report.Resources, step)
	}
	s.run.Report().Undo = joinReports(s.run.Report().Undo, result.Report)
	return errors.Join(err, s.oweUnheld(result.Unheld))
}

// listWaitingRemovals returns the ids of the removals that the run skipped.
func (s *Supervisor) listWaitingRemovals() (ids []string) {
	for n := range s.run.Walked.Decisions {
		if o := &s.run.Walked.Decisions[n]; s.run.Walked.Manifest.Resources[n].Removal && o.Status == model.Skipped {
			ids = append(ids, o.ID)
		}
	}
	return ids
}
