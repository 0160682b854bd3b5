package lockout_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/tested"
	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
)

var errRefused = errors.New("refused")

func TestWhenAnUndoSparesTheLogin(t *testing.T) {
	faulty := verdict.NewBuiltinAnswer(t.Context(), model.Sign{ID: verdict.CheckSudoers, Err: errRefused})
	faulty.Covers = []string{"file#sudoers"}
	for _, c := range []struct {
		name     string
		list     *model.Access
		admitted string
		order    undo.Order
		answers  []verdict.Answer
		want     string // KeepsLogin, HasServerFailed and Faulty
	}{
		{"a check fails while an admin gets in", ana, "ana", undo.Order{Worse: []string{"check:site"}}, nil, "true false []"},
		{"sshd itself has failed", ana, "ana", undo.Order{Worse: []string{"service#ssh"}}, nil, "true true []"},
		{"its port is out of reach", ana, "ana", undo.Order{Worse: []string{model.CheckPort}}, nil, "true true []"},
		{"a sudoers file has an error", ana, "ana", undo.Order{}, []verdict.Answer{faulty}, "true false [file#sudoers]"},
		{"the caller is locked out", ana, "ana", undo.Order{Login: "ben"}, nil, "false false []"},
		{"no admin gets in", ana, "", undo.Order{}, nil, "false false []"},
		{"the manifest lacks the key", nil, "ana", undo.Order{}, nil, "false false []"},
	} {
		onServer(t, c.name, func(s *server) {
			s.accept(c.list, c.admitted)
			p := s.change(c.admitted)
			s.judge.Before()[verdict.CheckSudoers] = true
			p.Verify(s.t.Context(), nil, nil, nil)
			p.CompleteOrder(&c.order, c.answers)
			expect(s.t, "order", fmt.Sprint(c.order.KeepsLogin, c.order.HasServerFailed, c.order.Faulty), c.want)
		})
	}
}

func TestWhenTheUndoEnablesAnAdminAgain(t *testing.T) {
	for _, c := range []struct {
		name          string
		isClosed      bool
		login, levels string
	}{
		{"the run has disabled all admins, so a warning names one", true, "ana", "insists"},
		{"an account is still enabled", false, "", ""},
	} {
		onServer(t, c.name, func(s *server) {
			s.list = nil
			s.users = []model.Admin{{Name: "ana", Reach: anywhere{}}}
			p := s.start()
			s.write(p, keysOfAna)
			s.users = []model.Admin{{Name: "ana", Err: errRefused, IsClosed: c.isClosed}}
			order := undo.Order{Worse: []string{model.CheckAdmin}}
			p.CompleteOrder(&order, p.RunChecks(s.t.Context()))
			expect(s.t, "login", order.Login, c.login)
			expect(s.t, "messages", s.spellLevels(), c.levels)
		})
	}
}

func TestInWhichStepsALockOutGoesBack(t *testing.T) {
	both := []undo.Change{keysOfAna, firewall}
	for _, c := range []struct {
		name, former, list, before string
		changes                    []undo.Change
		want                       string // the layer and the admins of each order
	}{
		{"each step that has a change, and the rest", "ana", "ana", "ana", both, "1 [ana];4 [ana];5 [ana];"},
		{"for each admin who got in", "ana ben", "ana ben", "ana ben", nil, "5 [ana ben];"},
		{"for no admin who was locked out already", "ana ben", "ana ben", "ana", nil, "5 [ana];"},
		{"for a leaver only as the last resort", "ana ben", "ana", "ana ben", nil, "5 [ana];5 [ana ben];"},
		{"for the former admin if the new one never got in", "ana", "ben", "ana", nil, "5 [ana];"},
	} {
		onServer(t, c.name, func(s *server) {
			s.accept(listAdmins(c.former), c.before)
			s.list = listAdmins(c.list)
			p := s.change("")
			s.write(p, c.changes...)
			expect(s.t, "lock-out", p.TestLockOut(s.t.Context()), true)
			var got strings.Builder
			for _, order := range p.ListLayerOrders(s.run.Record()) {
				fmt.Fprint(&got, order.Layer, order.Admins, ";")
			}
			expect(s.t, "orders", got.String(), c.want)
		})
	}
}

func TestHowAStepOfTheUndoEnds(t *testing.T) {
	for _, c := range []struct {
		name               string
		change             undo.Change
		layer              undo.Layer
		admitted           string // after the step
		reloads, needsMore bool
	}{
		{"sshd reads its former file, and an admin gets in", sshdFile, tested.LayerLogin, "ana", true, false},
		{"nobody does, so the next step follows", sshdFile, tested.LayerLogin, "", true, true},
		{"a rule of sudo needs no reload", sudoers, tested.LayerLogin, "ana", false, false},
		{"neither does the step of the firewall", sshdFile, tested.LayerNetwork, "", false, true},
	} {
		onServer(t, c.name, func(s *server) {
			p := s.start()
			s.write(p, c.change)
			s.admitted = c.admitted
			expect(s.t, "needs more", p.EndLayer(s.t.Context(), s.run.Record(), c.layer), c.needsMore)
			expect(s.t, "reloads", hasReloaded(), c.reloads)
		})
	}
}

func TestWhenTheNextRunContinuesTheUndoOfALockOut(t *testing.T) {
	for _, c := range []struct {
		name, undoing, admitted string // RUN is the run that was killed
		want                    bool
	}{
		{"it was killed, and no admin gets in", "RUN", "", true},
		{"an admin gets in by now", "RUN", "ana", false},
		{"no undo had begun", "", "", false},
		{"the record is that of another run", "earlier", "", false},
	} {
		onServer(t, c.name, func(s *server) {
			s.accept(ana, "ana")
			s.change("").SaveBaseline(strings.ReplaceAll(c.undoing, "RUN", s.run.Report().Run))
			s.admitted = c.admitted
			expect(s.t, "continues", s.start().FindUnfinished(s.t.Context()) != nil, c.want)
		})
	}
}
