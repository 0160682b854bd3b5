package supervisor

import (
	"context"
	"errors"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
)

// followUps run in order after a rollback. Each rolls back more if the rollback itself caused a regression.
var followUps = []func(*Supervisor, context.Context, *undoneRun){
	(*Supervisor).undoEarlierExecutions, // the rollback ended on an unverified release, which is broken too
	(*Supervisor).undoRestIfBroken,      // kept changes depended on rolled-back ones
	(*Supervisor).undoAllIfLockedOut,    // the rollback itself caused a lockout
	(*Supervisor).readmitNextAdmin,      // no admin can log in; repeats until one can
}

// undoneRun tracks an automatic rollback and its followUps.
type undoneRun struct {
	order   undo.Order       // the initial rollback request
	atEnd   []verdict.Answer // health check results before any rollback
	answers []verdict.Answer // health check results after the latest rollback
	err     error
}

// undoRun rolls back what order selects, and then runs followUps. atEnd is the health check results before the rollback.
func (s *Supervisor) undoRun(ctx context.Context, order undo.Order, atEnd []verdict.Answer) error {
	s.logins.CompleteOrder(&order, atEnd)
	u := &undoneRun{order: order, atEnd: atEnd}
	u.err = s.run.Recorder.Seal(ctx, undo.VerdictNone, false)
	s.undoAndVerify(ctx, u, order)
	for _, followUp := range followUps {
		followUp(s, ctx, u)
	}
	s.reportAfterUndo(u.answers)
	if order.IsCutShort && len(s.run.Report().Undo.Held) == 0 {
		s.run.Alert("nothing is held, because the run was stopped while a check still had patience", "the next apply tries the release again")
	}
	if order.StoppedBy != "" && !s.logins.IsLockOut() {
		s.noteIncomplete(order.StoppedBy, order.Stage)
	}
	return u.err
}

func (s *Supervisor) undoAndVerify(ctx context.Context, u *undoneRun, order undo.Order) {
	err := s.undoGuardingLogin(ctx, order)
	u.err = errors.Join(u.err, err)
	u.answers = s.verifyAfterUndo(ctx)
}

// undoEarlierExecutions repeats an `undo` command once for each earlier execution of its command. It stops when the health
// check passes, because an `undo` that swaps two releases would bring the broken release back.
func (s *Supervisor) undoEarlierExecutions(ctx context.Context, u *undoneRun) {
	order := u.order
	order.IsRepeated = true
	isCause := func(a verdict.Answer) bool { return slices.Contains(order.Worse, a.ID) }
	for ctx.Err() == nil && s.run.Record().ListPartlyUndone() != nil && slices.ContainsFunc(s.judge.ListRegressions(u.answers), isCause) {
		steps := len(s.run.Report().Undo.Resources)
		s.undoAndVerify(ctx, u, order)
		hasStatus := func(status model.Status) bool {
			return slices.ContainsFunc(s.run.Report().Undo.Resources[steps:], func(step model.ResourceReport) bool { return step.Status == status })
		}
		if u.err != nil || !hasStatus(model.Changed) || hasStatus(model.Failed) {
			return
		}
	}
}

func (s *Supervisor) undoRestIfBroken(ctx context.Context, u *undoneRun) {
	broken := s.listBroken(u.atEnd, u.answers)
	if len(broken) == 0 || u.order.Only == nil {
		return
	}
	rest := u.order
	rest.Only = nil
	steps := len(s.run.Report().Undo.Resources)
	s.undoAndVerify(ctx, u, rest)
	hasActed := func(step model.ResourceReport) bool { return step.Status != model.Stable }
	if report := s.run.Report().Undo; slices.ContainsFunc(report.Resources[steps:], hasActed) { // otherwise nothing more could be rolled back
		report.Broken = broken
	}
}

func (s *Supervisor) undoAllIfLockedOut(ctx context.Context, u *undoneRun) {
	lost := s.findLockOut(u.answers)
	if lost == nil || u.order.IsLockOut() {
		return
	}
	s.reportLockOutByUndo(*lost)
	rest := s.newOrderForRun(append(slices.Clone(u.order.Worse), lost.ID), lost.Account)
	s.logins.NameLostAdmins(&rest, u.answers)
	s.undoAndVerify(ctx, u, rest)
}

func (s *Supervisor) readmitNextAdmin(ctx context.Context, u *undoneRun) {
	for tried := []string{u.order.Login}; ; {
		name := s.logins.FindFallback(s.judge.ListRegressions(u.answers), tried)
		if name == "" {
			return
		}
		s.run.WarnNow("the undo has left no admin, so it tries to give "+name+" access again", "let another admin in first")
		s.undoAndVerify(ctx, u, s.newOrderForRun(s.run.Report().Undo.Worse, name))
		tried = append(tried, name)
	}
}

// listBroken returns the ids of the health checks and services that the rollback itself broke. It returns nil after a
// lockout, which undoAllIfLockedOut handles.
func (s *Supervisor) listBroken(atEnd, afterUndo []verdict.Answer) (ids []string) {
	if s.findLockOut(afterUndo) != nil {
		return nil
	}
	wasWorse := map[string]bool{}
	for _, a := range s.judge.ListRegressions(atEnd) {
		wasWorse[a.ID] = true
	}
	for _, a := range s.judge.ListRegressions(afterUndo) {
		if a.Undoes && !wasWorse[a.ID] {
			ids = append(ids, a.ID)
		}
	}
	return ids
}

// findLockOut returns the first regressed health check that indicates a lockout, or nil.
func (s *Supervisor) findLockOut(answers []verdict.Answer) *verdict.Answer {
	for _, a := range s.judge.ListRegressions(answers) {
		if a.IsLockOutCheck() {
			return &a
		}
	}
	return nil
}
