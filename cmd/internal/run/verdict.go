package run

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// conclude asks the checks after the last change, and undoes the run if it has made the machine worse.
func (s *supervisor) conclude(ctx context.Context) error {
	s.readFactsOfChecks(ctx)
	answers := s.addFailedRefreshes(s.askWithPort(ctx))
	if lost := s.confirmLogin(ctx); lost != nil {
		login := model.Check{ID: model.CheckLogin, Undoes: true}
		answers = append(answers, verdict.Answer{Check: login, Err: lost, IsAsked: ctx.Err() == nil, IsSign: true, Account: s.Login.User()})
		s.judge.Before()[model.CheckLogin] = true
	} else {
		answers = append(answers, s.foreseeLockOut(ctx)...)
	}
	s.reportAnswers(answers)
	if s.Mode == "plan" && s.mode != model.UndoNever {
		s.l.Report.Warnings = append(s.l.Report.Warnings, undo.NoteLasting(s.last.Manifest.Resources, s.last.Decisions, s.l.Redactor.Redact)...)
	}
	s.noteSight()
	err := s.reportHold()
	if !s.needsVerdict() {
		return err
	}
	if ctx.Err() != nil {
		return errors.Join(err, s.recorder.Seal(ctx, undo.VerdictNone, false))
	}
	order, left := s.decide(answers)
	if order == nil {
		return errors.Join(err, s.recorder.Seal(ctx, left, !slices.ContainsFunc(answers, s.judge.IsWorse)))
	}
	s.addAdmins(order, answers)
	order.HasMoved = order.Login == "" && s.login.isProven && s.Login.HasMoved()
	err = errors.Join(err, s.recorder.Seal(ctx, undo.VerdictNone, false), s.undoByItself(ctx, s.recorder.Record(), *order))
	answers = s.askAfterUndo(ctx)
	locksOut := func(a verdict.Answer) bool { return a.IsOfAccess() && s.judge.IsWorse(a) }
	if at := slices.IndexFunc(answers, locksOut); at >= 0 && !order.IsLockOut() {
		err = errors.Join(err, s.undoRest(ctx, order.Worse, answers[at], answers))
		answers = s.askAfterUndo(ctx)
	}
	tried := []string{order.Login}
	for name := s.findFallback(answers, tried); name != ""; name = s.findFallback(answers, tried) {
		warnOfLoss(s.l, s.show, "the undo has left no admin, so it tries to give "+name+" access again", "let another admin in first")
		next := undo.Order{IsAutomatic: true, Worse: s.l.Report.Undo.Worse, Login: name, Selection: s.Selection, Sight: s.findSight()}
		err = errors.Join(err, s.undoMore(ctx, next))
		answers, tried = s.askAfterUndo(ctx), append(tried, name)
	}
	s.reportAfterUndo(answers)
	return err
}

// undoRest takes back the rest of a run whose undo has locked the admins out: what has stayed needed what has gone back.
func (s *supervisor) undoRest(ctx context.Context, worse []string, lost verdict.Answer, answers []verdict.Answer) error {
	report := &s.l.Report
	report.Checks = append(report.Checks, model.CheckReport{
		ID: lost.ID, Status: model.CheckFailed, Before: model.CheckPassed,
		Reason: "a part of the undo has taken the access: " + s.l.Redactor.RedactPaths(lost.Err.Error()),
	})
	order := undo.Order{IsAutomatic: true, Worse: append(slices.Clone(worse), lost.ID), Login: lost.Account, Selection: s.Selection, Sight: s.findSight()}
	s.addAdmins(&order, answers)
	return s.undoMore(ctx, order)
}

// undoMore follows another order, and adds it to the report of the first undo.
func (s *supervisor) undoMore(ctx context.Context, order undo.Order) error {
	report, first := &s.l.Report, s.l.Report.Undo
	err := s.undoByItself(ctx, s.recorder.Record(), order)
	report.Undo.Resources = slices.Concat(first.Resources, report.Undo.Resources)
	report.Undo.Secrets = slices.Compact(slices.Sorted(slices.Values(slices.Concat(first.Secrets, report.Undo.Secrets))))
	return err
}

// readFactsOfChecks reads the facts that only checks wait for. No pass has had a reason to.
func (s *supervisor) readFactsOfChecks(ctx context.Context) {
	waits := func(c model.Check) bool { return c.Spec == nil }
	if s.Mode == "plan" || !s.Selection.SelectsAll() || !slices.ContainsFunc(s.l.Whole.Checks, waits) {
		return
	}
	done, next := map[string]model.Result{}, *s.l
	for _, o := range s.results[:len(s.l.Manifest.Resources)] {
		done[o.ID] = o
	}
	for ctx.Err() == nil {
		var ids []string
		for _, fact := range next.facts.Unread {
			ids = append(ids, fact.ID)
		}
		if !next.facts.Read(ctx, ids, done) {
			return
		}
		next.decode(ctx)
		if next.Refused != nil {
			return
		}
		s.withFacts, s.l.Redactor = next.Whole, next.Redactor
		s.judge.Expire()
	}
}

// addFailedRefreshes lets a service fail whose refresh has failed or was refused, although it still runs.
func (s *supervisor) addFailedRefreshes(answers []verdict.Answer) []verdict.Answer {
	for i := range answers {
		a := &answers[i]
		if err, ok := s.failedRefreshes.Load(a.ID); ok && a.IsSign && a.Err == nil {
			a.Err, _ = err.(error)
		}
	}
	return answers
}

// watchRefreshes extends a watch so that it notes the refreshes that have failed or were refused.
func (s *supervisor) watchRefreshes(w engine.Watch) engine.Watch {
	if !s.judge.Undoes {
		return w
	}
	finished := w.Finished
	w.Finished = func(n int, o *model.Result) {
		if hasFailedRefresh(o) || model.HasCause(o.Causes, model.CauseOwed) {
			s.failedRefreshes.Store(o.ID, errors.New("its refresh has failed: "+o.Reason))
		} else {
			s.failedRefreshes.Delete(o.ID)
		}
		if o.Status == model.Changed && model.HasCause(o.Causes, model.CauseRefresh) {
			s.refreshed.Store(o.ID, true)
		}
		finished(n, o)
	}
	return w
}

func hasFailedRefresh(o *model.Result) bool {
	return o.Status == model.Failed && !o.Ignored && model.HasCause(o.Causes, model.CauseRefresh)
}

// findResult returns the result of a declared resource, or nil when it is not part of the run.
func (s *supervisor) findResult(id string) *model.Result {
	declared := s.results[:len(s.l.Manifest.Resources)]
	if at := slices.IndexFunc(declared, func(o model.Result) bool { return o.ID == id }); at >= 0 {
		return &declared[at]
	}
	return nil
}

// decide returns the order of an automatic undo. Without one it returns how the run leaves its record.
func (s *supervisor) decide(answers []verdict.Answer) (*undo.Order, undo.Verdict) {
	order, left := undo.Order{IsAutomatic: true, Only: []string{}, Selection: s.Selection, Sight: s.findSight()}, undo.VerdictGiven
	postponed := s.listPostponed()
	if len(postponed) > 0 {
		left = undo.VerdictPostponed
	}
	for _, a := range answers {
		if !s.judge.Undoes || !s.judge.IsWorse(a) || !a.Undoes {
			continue
		}
		scope := s.listScope(a.Covers)
		isUnfinished := slices.ContainsFunc(postponed, func(id string) bool { return scope == nil || slices.Contains(scope, id) })
		switch {
		case a.IsOfAccess() || a.ID == model.CheckPort:
			order.Login = cmp.Or(a.Account, order.Login)
		case isUnfinished || !s.Selection.SelectsAll():
			left = undo.VerdictPostponed
			continue
		case !s.mayUndo(a.Covers):
			continue
		}
		order.Worse = append(order.Worse, a.ID)
		if scope == nil || order.Only == nil {
			order.Only = nil
		} else {
			order.Only = append(order.Only, scope...)
		}
	}
	if order.Worse == nil {
		return nil, left
	}
	return &order, left
}

// listPostponed returns the resources that the recorded changes owe a refresh, and that the run has not tried.
func (s *supervisor) listPostponed() (ids []string) {
	for _, owed := range s.state.owed() {
		if slices.Contains(ids, owed.ID) || !slices.Contains(s.recorder.Record().Runs, owed.Since) {
			continue
		}
		o := s.findResult(owed.ID)
		isUnselected := o == nil && s.l.Whole.ListIDs()[owed.ID]
		if isUnselected || o != nil && o.Blocks() && o.Status != model.Failed {
			ids = append(ids, owed.ID)
		}
	}
	return ids
}

// reportAnswers adds the checks to the report, and the signs that have become worse.
func (s *supervisor) reportAnswers(answers []verdict.Answer) {
	for _, note := range s.login.notes {
		s.note(note, "")
	}
	for _, a := range answers {
		switch {
		case a.IsSign && (!s.judge.IsWorse(a) || s.judge.Undoes && !s.needsVerdict()):
			continue
		case a.IsSign && !s.judge.Undoes:
			s.note(describeLockOut(a), "repair that before you log out; with undo: auto, settle takes such a run back")
			continue
		}
		c := model.CheckReport{ID: a.ID, Pos: a.Pos, Status: a.Status(), DurationMS: a.Duration.Milliseconds()}
		if c.Status == model.CheckFailed {
			c.Reason = s.l.Redactor.RedactPaths(a.Err.Error())
		}
		if passed, wasAsked := s.judge.Before()[a.ID]; wasAsked {
			c.Before = map[bool]model.CheckStatus{true: model.CheckPassed, false: model.CheckFailed}[passed]
		}
		s.l.Report.Checks = append(s.l.Report.Checks, c)
	}
}

func describeLockOut(a verdict.Answer) string {
	return a.Account + " had access before this run, and has lost it: " + a.Err.Error()
}

// askAfterUndo asks the login and the checks again.
func (s *supervisor) askAfterUndo(ctx context.Context) (answers []verdict.Answer) {
	if s.login.isProven {
		q := s.newLoginQuery()
		q.IsUndone, q.MayClose = true, true
		lost := s.Login.Confirm(ctx, q)
		answers = []verdict.Answer{{Check: model.Check{ID: model.CheckLogin}, Err: lost, IsAsked: ctx.Err() == nil, Account: s.Login.User()}}
		s.judge.Before()[model.CheckLogin] = true
	}
	isForeseen := func(id string) bool { return id == model.CheckAdmin || id == model.CheckSudo }
	if s.l.Report.Undo != nil && slices.ContainsFunc(s.l.Report.Undo.Worse, isForeseen) {
		answers = append(answers, s.judge.ForeseeAdmins(ctx)...)
	}
	return append(answers, s.judge.AskAgain(ctx)...)
}

func (s *supervisor) reportAfterUndo(answers []verdict.Answer) {
	for i := range s.l.Report.Checks {
		c := &s.l.Report.Checks[i]
		if at := slices.IndexFunc(answers, func(a verdict.Answer) bool { return a.ID == c.ID }); at >= 0 {
			c.AfterUndo = answers[at].Status()
		}
	}
}
