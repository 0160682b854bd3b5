package supervisor

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
)

// JudgeAndUndo asks the checks after the last change, and undoes the run if it has made the machine worse.
func (s *Supervisor) JudgeAndUndo(ctx context.Context, walked scope.Walked) error {
	s.run.Walked = walked
	failures, unheld := s.holdFailures() // the checks can take minutes, in which the run may be killed
	s.logins.GiveOwedRefresh(ctx)
	s.startStoppedServices(ctx)
	answers := s.askAtEnd(ctx)
	s.logins.NoteLogin()
	s.reportAnswers(answers)
	s.noteRecovered(answers)
	s.logins.Judge(ctx, walked.Manifest.Resources, walked.Decisions, answers)
	if s.run.Report().IsUndone() { // the run has continued an undo before its walk
		s.reportAfterUndo(answers)
	}
	s.reportLasting()
	s.reportHolds()
	unsaved := s.saveHolds(failures)
	err := s.giveVerdict(ctx, answers)
	s.noteOwedRestarts()
	s.logins.Finish(ctx)
	return errors.Join(unsaved, err, unheld)
}

// askAtEnd returns the answers of the checks, the services and the login.
func (s *Supervisor) askAtEnd(ctx context.Context) []verdict.Answer {
	if s.run.Walked.WithFacts != nil {
		s.judge.Expire()
	}
	answers := s.addFailures(s.logins.AskChecks(ctx))
	return append(answers, s.logins.AskLogin(ctx)...)
}

// giveVerdict lets the recorded changes stand, leaves them to a later run, or undoes them.
func (s *Supervisor) giveVerdict(ctx context.Context, answers []verdict.Answer) error {
	if !s.run.NeedsVerdict() {
		return nil
	}
	if ctx.Err() != nil { // the next run judges this one
		return s.run.Recorder.Seal(ctx, undo.VerdictNone, false)
	}
	if s.run.Undoes() && s.logins.IsLockOut() {
		return s.undoLockOut(ctx)
	}
	worse, postponed := s.judge.ListWorse(answers), s.run.ListPostponed()
	weighed := map[weight][]verdict.Answer{}
	for _, a := range worse {
		w := s.weigh(a, postponed)
		weighed[w] = append(weighed[w], a)
	}
	if causes := weighed[causesUndo]; len(causes) > 0 {
		return s.undoRun(ctx, s.newOrder(causes), answers)
	}
	for _, a := range weighed[postponesVerdict] {
		s.run.Note(a.ID+" is worse, and causes no undo yet, because the run has left out a resource or a refresh",
			"the next apply that changes something is verified together with this one; settle undo --dry-run previews the rollback")
	}
	for _, a := range weighed[coversNoChange] {
		s.run.Note(a.ID+" is worse, and causes no undo, because the run has changed nothing that it covers", "settle undo takes the run back")
	}
	outcome := undo.VerdictGiven
	if len(postponed)+len(weighed[postponesVerdict]) > 0 {
		outcome = undo.VerdictPostponed
	}
	return s.run.Recorder.Seal(ctx, outcome, len(worse) == 0)
}

// weight is what follows from an answer that is worse.
type weight int

const (
	onlyFails        weight = iota // the changes stay
	coversNoChange                 // the same, because an undo of what it covers would do nothing
	postponesVerdict               // the next run that changes something is judged together with this one
	causesUndo
)

// weigh decides what follows from an answer that is worse. postponed is the result of ListPostponed.
func (s *Supervisor) weigh(a verdict.Answer, postponed []string) weight {
	switch {
	case !s.run.Undoes() || !a.Undoes:
		return onlyFails
	case a.IsOfAccess() || a.ID == model.CheckPort: // after a lock-out there may be no next run
		return causesUndo
	case !s.run.Selection.SelectsAll(): // a part of the manifest need not work without the rest
		return postponesVerdict
	case !a.CoversAll && s.awaitsRefresh(a, postponed): // the change is not complete yet
		return postponesVerdict
	case !s.mayUndo(a.ListUndone()):
		return coversNoChange
	}
	return causesUndo
}

func (s *Supervisor) awaitsRefresh(a verdict.Answer, postponed []string) bool {
	reach := s.listScope(a.ListUndone())
	return slices.ContainsFunc(postponed, func(id string) bool { return reach == nil || slices.Contains(reach, id) })
}

// mayUndo reports whether the run would take something back for a check that covers some resources.
func (s *Supervisor) mayUndo(covers []string) bool {
	if !s.run.NeedsVerdict() || !s.run.Selection.SelectsAll() {
		return false
	}
	return s.run.Record().Concerns(undo.Order{Only: s.listScope(covers), IsAutomatic: true})
}

// listScope returns some resources with all that they require or subscribe to. nil stands for the run.
func (s *Supervisor) listScope(covers []string) []string {
	if s.holds.isInForce() { // the run may have done the other half of a held change
		return nil
	}
	if len(covers) == 0 {
		return covers
	}
	upstream := model.Selection{Only: covers}.Select(s.run.Project.Whole)
	return slices.AppendSeq(slices.Clone(covers), maps.Keys(upstream.ListIDs()))
}

// newOrder returns the order that takes back what some answers cover.
func (s *Supervisor) newOrder(causes []verdict.Answer) undo.Order {
	order := s.newOrderForRun(nil, "")
	only, coversRun := []string{}, false
	for _, a := range causes {
		order.Worse = append(order.Worse, a.ID)
		order.Login = cmp.Or(a.Account, order.Login)
		reach := s.listScope(a.ListUndone())
		only = append(only, reach...)
		coversRun = coversRun || reach == nil
	}
	if !coversRun {
		order.Only = only
	}
	return order
}

// newOrderForRun returns the order that takes back the whole run. login is the account that is locked out, or "".
func (s *Supervisor) newOrderForRun(worse []string, login string) undo.Order {
	return undo.Order{IsAutomatic: true, Worse: worse, Login: login, Selection: s.run.Selection, Sight: s.logins.Sight()}
}
