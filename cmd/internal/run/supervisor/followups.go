package supervisor

import (
	"context"
	"errors"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
)

// An undo is judged too. As long as it has made something worse, more goes back, by these rules in their order.
var followUps = []func(*Supervisor, context.Context, *undoneRun){
	(*Supervisor).undoRestIfBroken,   // what has stayed needed what has gone back
	(*Supervisor).undoAllIfLockedOut, // the undo itself has closed the login
	(*Supervisor).readmitNextAdmin,   // no admin is left; repeated until one gets in
}

// undoneRun is the undo of this run, with its follow-ups.
type undoneRun struct {
	order   undo.Order       // the first
	atEnd   []verdict.Answer // at the end of the run
	answers []verdict.Answer // after the last undo
	err     error
}

// undoRun takes back what an order names, and what the follow-ups add. atEnd are the answers at the end of the run.
func (s *Supervisor) undoRun(ctx context.Context, order undo.Order, atEnd []verdict.Answer) error {
	s.logins.CompleteOrder(&order, atEnd)
	u := &undoneRun{order: order, atEnd: atEnd}
	u.err = s.run.Recorder.Seal(ctx, undo.VerdictNone, false)
	s.undoAndAsk(ctx, u, order)
	for _, followUp := range followUps {
		followUp(s, ctx, u)
	}
	s.reportAfterUndo(u.answers)
	return u.err
}

func (s *Supervisor) undoAndAsk(ctx context.Context, u *undoneRun, order undo.Order) {
	err := s.followOrder(ctx, order)
	u.err = errors.Join(u.err, err)
	u.answers = s.askAfterUndo(ctx)
}

func (s *Supervisor) undoRestIfBroken(ctx context.Context, u *undoneRun) {
	broken := s.listBroken(u.atEnd, u.answers)
	if len(broken) == 0 || u.order.Only == nil {
		return
	}
	rest := u.order
	rest.Only = nil
	steps := len(s.run.Report().Undo.Resources)
	s.undoAndAsk(ctx, u, rest)
	hasActed := func(step model.ResourceReport) bool { return step.Status != model.Stable }
	if report := s.run.Report().Undo; slices.ContainsFunc(report.Resources[steps:], hasActed) { // else the rest is pinned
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
	s.undoAndAsk(ctx, u, rest)
}

func (s *Supervisor) readmitNextAdmin(ctx context.Context, u *undoneRun) {
	for tried := []string{u.order.Login}; ; {
		name := s.logins.FindFallback(s.judge.ListWorse(u.answers), tried)
		if name == "" {
			return
		}
		s.run.Insist("the undo has left no admin, so it tries to give "+name+" access again", "let another admin in first")
		s.undoAndAsk(ctx, u, s.newOrderForRun(s.run.Report().Undo.Worse, name))
		tried = append(tried, name)
	}
}

// listBroken returns the ids of the checks and services that were not worse at the end of the run, and are after
// its undo. It returns none after a lock-out, whose order takes back more.
func (s *Supervisor) listBroken(atEnd, afterUndo []verdict.Answer) (ids []string) {
	if s.findLockOut(afterUndo) != nil {
		return nil
	}
	wasWorse := map[string]bool{}
	for _, a := range s.judge.ListWorse(atEnd) {
		wasWorse[a.ID] = true
	}
	for _, a := range s.judge.ListWorse(afterUndo) {
		if a.Undoes && !wasWorse[a.ID] {
			ids = append(ids, a.ID)
		}
	}
	return ids
}

// findLockOut returns the first answer that tells of a lock-out, or nil.
func (s *Supervisor) findLockOut(answers []verdict.Answer) *verdict.Answer {
	for _, a := range s.judge.ListWorse(answers) {
		if a.IsOfAccess() {
			return &a
		}
	}
	return nil
}
