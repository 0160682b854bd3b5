package lockout_test

import (
	"context"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

func TestWhenTheLoginsAreTested(t *testing.T) {
	for _, c := range []struct {
		name    string
		list    *model.Access
		changes int
		isPlan  bool
		want    int
	}{
		{"before the first change and after the last", ana, 3, false, 2},
		{"not in an apply without changes", ana, 0, false, 0},
		{"an edit of access counts as a change", anaAndBen, 0, false, 1},
		{"not in a plan", anaAndBen, 0, true, 0},
		{"not without the key", nil, 1, false, 0},
	} {
		onServer(t, c.name, func(s *server) {
			s.accept(ana, "ana ben")
			s.list = c.list
			s.isPlan = c.isPlan
			p := s.start()
			for range c.changes {
				s.write(p, motd)
			}
			s.finish(p)
			expect(s.t, "tests", s.tests, c.want)
			expect(s.t, "the report has the check", len(s.run.Report().Checks) > 0, c.want > 0)
			expect(s.t, "the report has rows", len(s.run.Report().Access) > 0, c.want > 0)
		})
	}
}

func TestWhenARunFails(t *testing.T) {
	const passed, failed, unasked = model.CheckPassed, model.CheckFailed, model.CheckUnasked
	for _, c := range []struct {
		name, former, list, before, after string
		status, statusBefore              model.CheckStatus
		isLockOut                         bool
		levels                            string
	}{
		{"each admin still gets in", "ana ben", "ana ben", "ana ben", "ana ben", passed, "", false, ""},
		{"it locks out an admin who could log in before", "ana ben", "ana ben", "ana ben", "ana", failed, passed, false, ""},
		{"a newly listed admin is locked out", "ana", "ana ben", "ana", "ana", failed, "", false, ""},
		{"an admin who was locked out before gets a note", "ana ben", "ana ben", "ana", "ana", passed, "", false, "note"},
		{"so does an unknown result", "ana ben", "ana ben", "ana ben", "ana ben?", passed, "", false, "note"},
		{"no login passes any more", "ana", "ana", "ana", "", failed, passed, true, "insists"},
		{"the only login is now unknown", "ana", "ana", "ana", "ana?", unasked, "", false, "note, insists"},
		{"it fails, while another is unknown", "ana ben", "ana ben", "ana ben?", "ben?", failed, passed, true, "note, insists"},
		{"an admin with only a certificate replaces it", "ana", "ben", "ana", "ben?", failed, passed, true, "note, insists"},
		{"no admin got in before either", "ana", "ana", "", "", unasked, "", false, "note"},
	} {
		onServer(t, c.name, func(s *server) {
			s.accept(listAdmins(c.former), c.former)
			s.list = listAdmins(c.list)
			s.admitted = c.before
			p := s.change(c.after)
			s.finish(p)
			expect(s.t, "status", s.run.Report().Checks[0].Status, c.status)
			expect(s.t, "status before", s.run.Report().Checks[0].Before, c.statusBefore)
			expect(s.t, "lock-out", p.IsLockOut(), c.isLockOut)
			expect(s.t, "messages", s.spellLevels(), c.levels)
		})
	}
}

func TestALockOutIsTestedTwice(t *testing.T) {
	onServer(t, "sshd is in the middle of a reload", func(s *server) {
		p := s.change("ana")
		s.flaps = true
		expect(s.t, "lock-out", p.TestLockOut(s.t.Context()), false)
	})
	onServer(t, "after a signal, the test does not count", func(s *server) {
		ctx, stop := context.WithCancel(s.t.Context())
		stop()
		expect(s.t, "lock-out", s.change("").TestLockOut(ctx), false)
	})
}

func TestWhatTheReportShowsAfterAnUndo(t *testing.T) {
	for _, c := range []struct{ name, admitted, checks, levels string }{
		{"each admin gets in again", "ana ben", "access passed", ""},
		{"a note names those who do", "ben", "access failed", "note"},
		{"a warning says that none does", "", "access failed", "insists"},
	} {
		onServer(t, c.name, func(s *server) {
			s.accept(anaAndBen, "ana ben")
			p := s.change("")
			p.Verify(s.t.Context(), nil, nil, nil)
			s.admitted = c.admitted
			s.run.Report().Undo = &model.UndoReport{Worse: []string{model.CheckAccess}}
			p.AfterUndo(s.t.Context(), undo.Order{}, nil)
			p.Finish(s.t.Context())
			expect(s.t, "checks", s.spellChecks(), c.checks)
			expect(s.t, "a row says root", s.run.Report().Access.Has(model.AccessRoot), c.admitted != "")
			expect(s.t, "messages", s.spellLevels(), c.levels)
		})
	}
}

func TestWhenTheTestTakesThePlaceOfTheGuesses(t *testing.T) {
	for _, c := range []struct {
		name, last, now string
		mode            model.UndoMode
		want            bool
	}{
		{"an admin passed the latest test, and passes now", "ana", "ana", model.UndoAuto, true},
		{"none passed the latest test, as on a new server", "", "ana", model.UndoAuto, false},
		{"none passes at the start of this run", "ana", "", model.UndoAuto, false},
		{"automatic undo is turned off", "ana", "ana", model.UndoManual, false},
	} {
		onServer(t, c.name, func(s *server) {
			s.accept(ana, c.last)
			s.admitted = c.now
			s.undo = c.mode
			expect(s.t, "trusted", s.start().ConfirmAccess(s.t.Context()), c.want)
		})
	}
}

func TestTheNextRunJudgesARunThatWasStopped(t *testing.T) {
	for _, c := range []struct {
		name, before, after string
		isStopped, inherits bool
		want                string // the checks of the next run
	}{
		{"it has let a stranger in", "ana ben", "ana ben eve", true, true, "access passed, others failed"},
		{"and has left no record to inherit", "ana ben", "ana ben eve", true, false, "access passed, others failed"},
		{"the stranger got in before it", "ana ben eve", "ana ben eve", true, true, "access passed"},
		{"it has locked an admin out", "ana ben", "ana", true, true, "access failed, others passed"},
		{"a run that has ended is not judged twice", "ana ben", "ana eve", false, false, "access passed"},
	} {
		onServer(t, c.name, func(s *server) {
			s.accept(&model.Access{Admins: []string{"ana", "ben"}, Others: []string{}}, c.before)
			p := s.change(c.after)
			if c.isStopped {
				p.Verify(s.t.Context(), nil, nil, nil)
				p.Finish(s.t.Context())
				must(s.t, p.Save())
			} else {
				s.finish(p)
			}
			if !c.inherits {
				must(s.t, s.run.Recorder.Seal(s.t.Context(), undo.VerdictGiven, false))
			}
			s.finish(s.change(c.after))
			expect(s.t, "checks", s.spellChecks(), c.want)
		})
	}
}

func TestWhatTheStateKeepsOfAccess(t *testing.T) {
	for _, c := range []struct {
		name string
		list *model.Access
		want string
	}{
		{"an accepted list", ana, `{"list":{"admins":["ana"]},"gets_in":true}`},
		{"a violation", &model.Access{Admins: []string{"ana"}, Others: []string{}}, `{"list":{"admins":["ana"],"others":[]},"gets_in":true,"violated":true}`},
		{"nothing after an apply without the key", nil, ""},
	} {
		onServer(t, c.name, func(s *server) {
			must(s.t, s.journal.SaveAccess([]byte("{}")))
			s.accept(c.list, "ana eve")
			expect(s.t, "state", string(s.state.ReadAccess()), c.want)
		})
	}
	onServer(t, "nothing with --no-state", func(s *server) {
		s.journal = nil
		s.change("ana")
		expect(s.t, "state", string(s.state.ReadAccess()), "")
	})
}
