package lockout_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout"
	"github.com/settle-cm/settle/model"
)

// login stands in for the ssh connection of ana.
type login struct {
	unproven, unguarded, lost error

	next     string // the account of the next login, or "" if that fails
	hasMoved bool   // that login has confirmed the run
	isGone   bool   // the controller was killed
	calls    []string
}

func (l *login) note(call string, result error) error {
	l.calls = append(l.calls, call)
	return result
}

func (l *login) Prove(context.Context, lockout.LoginQuery) error { return l.note("prove", l.unproven) }

func (l *login) Guard(context.Context) error { return l.note("guard", l.unguarded) }

func (l *login) Confirm(_ context.Context, q lockout.LoginQuery) error {
	if l.isGone && q.IsFinal {
		return lockout.ErrNotAsked
	}
	return l.note("confirm", l.lost)
}
func (l *login) TryNext(context.Context) string { return l.next }
func (l *login) User() string                   { return "ana" }
func (l *login) HasMoved() bool                 { return l.hasMoved }

func (l *login) NextUser() string {
	if !l.hasMoved {
		return ""
	}
	return l.next
}

func TestWhatARunAsksOfItsLogin(t *testing.T) {
	plainFile := []undo.Change{motd}
	gates := []undo.Change{firewall, sudoers}
	for _, c := range []struct {
		name                  string
		login                 login
		mode                  model.UndoMode
		changes               []undo.Change
		calls, failed, levels string
	}{
		{"a new login before and after the changes", login{}, model.UndoAuto, plainFile, "prove confirm", "", ""},
		{"the second one fails", login{lost: errRefused}, model.UndoAuto, plainFile, "prove confirm", model.CheckLogin, ""},
		{"the first one fails, which gets a note", login{unproven: errRefused}, model.UndoAuto, gates, "prove", "", "note"},
		{"a guard before each risky change", login{}, model.UndoAuto, gates, "prove guard guard confirm", "", ""},
		{"one note if that fails", login{unguarded: errRefused}, model.UndoAuto, gates, "prove guard guard confirm", "", "note"},
		{"nothing without a change", login{}, model.UndoAuto, nil, "", "", ""},
		{"nothing with undo: manual", login{}, model.UndoManual, gates, "", "", ""},
	} {
		onServer(t, c.name, func(s *server) {
			s.login = &c.login
			s.undo = c.mode
			p := s.start()
			for _, change := range c.changes {
				s.write(p, change)
			}
			expect(s.t, "objection to a reboot", p.FindRebootBlocker(s.t.Context()), c.failed)
			expect(s.t, "worse", spellIDs(s.judge.ListRegressions(p.VerifyLogin(s.t.Context()))), c.failed)
			expect(s.t, "calls", strings.Join(c.login.calls, " "), c.calls)
			p.NoteLogin()
			expect(s.t, "messages", s.spellLevels(), c.levels)
		})
	}
}

func TestAChangeThatCannotBeDescribedIsRisky(t *testing.T) {
	for name, how := range map[string]*model.Reversal{"its type has no undo": nil, "it lasts": {Lasting: "it upgrades openssh"}} {
		onServer(t, name, func(s *server) {
			l := &login{}
			s.login = l
			var checked model.Result
			checked.Reversal = how
			s.change("ana").Guard(s.t.Context(), &checked)
			expect(s.t, "calls", strings.Join(l.calls, " "), "prove guard")
		})
	}
}

func TestALostAdminKeepsARebootFromActing(t *testing.T) {
	for _, c := range []struct{ name, after, want string }{
		{"both admins get in", "ana ben", ""},
		{"one is lost", "ana", model.CheckAccess},
	} {
		onServer(t, c.name, func(s *server) {
			s.accept(anaAndBen, "ana ben")
			expect(s.t, "objection", s.change(c.after).FindRebootBlocker(s.t.Context()), c.want)
		})
	}
}

func TestWhatIsAskedAgainAfterAnUndo(t *testing.T) {
	for _, c := range []struct {
		name        string
		login       lockout.Login
		worse, want string
	}{
		{"the login", &login{}, "check:site", model.CheckLogin},
		{"and the admins, if their loss has caused the undo", &login{}, model.CheckAdmin, model.CheckLogin + " " + model.CheckAdmin},
		{"neither in a local run", nil, model.CheckAdmin, ""},
	} {
		onServer(t, c.name, func(s *server) {
			s.users = []model.Admin{{Name: "ana", Reach: anywhere{}}}
			s.login = c.login
			p := s.change("ana")
			s.run.Report().Undo = &model.UndoReport{Worse: []string{c.worse}}
			expect(s.t, "answers", spellIDs(p.VerifyLoginAfterUndo(s.t.Context())), c.want)
		})
	}
}

func TestWhenTheLoginIsHandedOver(t *testing.T) {
	for _, c := range []struct {
		name               string
		login              login
		mode               model.UndoMode
		hasNext, isPreview bool
		want               string // isMeant and hasWorked
	}{
		{"another account logs in", login{next: "ben"}, model.UndoAuto, true, false, "true true"},
		{"the next login fails", login{}, model.UndoAuto, true, false, "true false"},
		{"it is that of the same account", login{next: "ana"}, model.UndoAuto, true, false, "true false"},
		{"the first login was not proven", login{next: "ben", unproven: errRefused}, model.UndoAuto, true, false, "true false"},
		{"a plan assumes that it works", login{}, model.UndoAuto, true, true, "true true"},
		{"the run names no next login", login{next: "ben"}, model.UndoAuto, false, false, "false false"},
		{"the run would not be undone", login{next: "ben"}, model.UndoManual, true, false, "false false"},
	} {
		onServer(t, c.name, func(s *server) {
			s.login = &c.login
			s.undo = c.mode
			s.hasNextLogin = c.hasNext
			expect(s.t, "hand-over", fmt.Sprint(s.start().HandOver(s.t.Context(), c.isPreview)), c.want)
		})
	}
}

func TestLoginAfterAnUndoWithoutAController(t *testing.T) {
	for _, c := range []struct {
		name, worse string
		want        model.CheckStatus
	}{
		{"after the undo for the lost login, it is not asked", model.CheckLogin, model.CheckUnasked},
		{"after a partial undo it fails, so that the rest is undone", model.CheckAccess, model.CheckFailed},
	} {
		onServer(t, c.name, func(s *server) {
			s.login = &login{isGone: true, lost: context.DeadlineExceeded}
			p := s.change("ana")
			s.run.Report().Undo = &model.UndoReport{}
			p.AfterUndo(s.t.Context(), undo.Order{Worse: []string{c.worse}}, nil)
			expect(s.t, "status", p.VerifyLoginAfterUndo(s.t.Context())[0].Status(), c.want)
		})
	}
}
