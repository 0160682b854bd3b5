package lockout_test

import (
	"context"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// anywhere admits a user from each address.
type anywhere struct{}

func (anywhere) ListSources() []string                { return []string{"*"} }
func (anywhere) Keeps([]string) bool                  { return true }
func (anywhere) Admits(string) bool                   { return true }
func (anywhere) ListClients(context.Context) []string { return nil }

func TestWhenSettleReloadsSSHDForTheTest(t *testing.T) {
	const works, fails = "0", "1"
	for _, c := range []struct {
		name, postponed, admitted, status string
		mode                              model.UndoMode
		reloads                           bool
		levels                            string
	}{
		{"the run has left out its refresh, and an admin can log in", "service#ssh", "ana", works, model.UndoAuto, true, "note"},
		{"a reload that fails gets a warning", "service#ssh", "ana", fails, model.UndoAuto, true, "warning"},
		{"not if no admin can log in with the new files", "service#ssh", "", works, model.UndoAuto, false, ""},
		{"not for the refresh of another service", "service#nginx", "ana", works, model.UndoAuto, false, ""},
		{"only with undo: auto", "service#ssh", "ana", works, model.UndoManual, false, ""},
	} {
		onServer(t, c.name, func(s *server) {
			s.t.Setenv("STATUS", c.status)
			s.undo = c.mode
			p := s.change(c.admitted)
			s.postpone(c.postponed)
			p.ReloadSkippedSSHServer(s.t.Context())
			expect(s.t, "reloads", hasReloaded(), c.reloads)
			expect(s.t, "messages", s.spellLevels(), c.levels)
		})
	}
}

func TestWhenASocketMayLagBehindTheNewPort(t *testing.T) {
	for _, c := range []struct {
		name, postponed, active string
		port, firewall          error
		worse                   string
		starts                  bool
	}{
		{"while sshd waits for its refresh", "service#ssh", "ssh.service", errRefused, nil, "", false},
		{"an sshd behind its socket is started then", "service#ssh", "ssh.socket", errRefused, nil, "", true},
		{"but not while the port is right", "service#ssh", "ssh.socket", nil, nil, "", false},
		{"not after the refresh", "", "ssh.socket", errRefused, nil, model.CheckPort, false},
		{"a firewall that closes the port is no lag", "service#ssh", "ssh.socket", nil, errRefused, model.CheckPort, false},
	} {
		onServer(t, c.name, func(s *server) {
			s.t.Setenv("ACTIVE", c.active)
			p := s.change("ana")
			s.postpone(c.postponed)
			s.port = c.port
			s.firewall.Later = c.firewall
			expect(s.t, "worse", spellIDs(s.judge.ListRegressions(p.RunChecks(s.t.Context()))), c.worse)
			expect(s.t, "starts", hasAsked("start"), c.starts)
			expect(s.t, "has a note", s.spellLevels() == "note", c.starts)
		})
	}
}

func TestWhichLockOutIsForeseenFromFilesThatSSHDHasNotRead(t *testing.T) {
	admin := func(name string) model.Admin { return model.Admin{Name: name, Reach: anywhere{}} }
	lost := func(name string) model.Admin { return model.Admin{Name: name, Err: errRefused} }
	var (
		both       = []model.Admin{admin("ana"), admin("ben")}
		withoutAna = []model.Admin{lost("ana"), admin("ben")}
		withoutBen = []model.Admin{admin("ana"), lost("ben")}
		keptOut    = []model.Admin{admin("ana"), admin("ben"), {Name: "cy", Err: errRefused, Excludes: "AllowUsers"}}
	)
	for _, c := range []struct {
		name        string
		login       login
		change      undo.Change
		isRefreshed bool
		users       []model.Admin
		want        string
	}{
		{"the caller's", login{}, sshdFile, false, withoutAna, model.CheckAdmin},
		{"none if the caller stays", login{}, sshdFile, false, withoutBen, ""},
		{"none if the login has moved", login{next: "ben", hasMoved: true}, sshdFile, false, withoutAna, ""},
		{"that of the next login", login{next: "ben", hasMoved: true}, sshdFile, false, withoutBen, model.CheckAdmin},
		{"also if its user was no admin before", login{next: "cy", hasMoved: true}, sshdFile, false, keptOut, model.CheckAdmin},
		{"after a refresh, the real login tells", login{}, sshdFile, true, withoutAna, ""},
		{"and so it does of sudo", login{}, sudoers, false, withoutAna, ""},
		{"none without a login that has worked", login{unproven: errRefused}, sshdFile, false, withoutAna, ""},
	} {
		onServer(t, c.name, func(s *server) {
			s.list = nil
			s.users = both
			s.login = &c.login
			p := s.start()
			s.write(p, c.change)
			s.users = c.users
			if c.isRefreshed {
				s.act(p, service)
				s.run.NoteRefreshed(service.ID())
			}
			expect(s.t, "objection to a reboot", p.FindRebootBlocker(s.t.Context()), c.want)
			expect(s.t, "worse", spellIDs(p.VerifyLogin(s.t.Context())), c.want)
		})
	}
}

func TestWhenSSHDIsReloadedAfterAnUndo(t *testing.T) {
	for _, c := range []struct {
		name, worse, stayed, active string
		firewall                    model.LockOut
		want                        bool
	}{
		{"a command may have had it read the files of a lock-out", model.CheckAdmin, "exec#reload", "", model.LockOut{}, true},
		{"not without a command", model.CheckAdmin, "file#motd", "", model.LockOut{}, false},
		{"not without a lock-out", "check:site", "exec#reload", "ssh.socket", model.LockOut{}, false},
		{"it is out of reach on its present ports", model.CheckPort, "", "", model.LockOut{Now: errRefused}, true},
		{"its socket has to follow the former port", model.CheckPort, "", "ssh.socket", model.LockOut{}, true},
		{"unless the firewall closes that port", model.CheckPort, "", "ssh.socket", model.LockOut{Later: errRefused}, false},
		{"not for a port that it has never taken", model.CheckPort, "", "", model.LockOut{}, false},
	} {
		onServer(t, c.name, func(s *server) {
			s.t.Setenv("ACTIVE", c.active)
			s.firewall = c.firewall
			s.start().AfterUndo(s.t.Context(), undo.Order{Worse: []string{c.worse}}, []model.Stayed{{ID: c.stayed}})
			expect(s.t, "reloads", hasReloaded(), c.want)
		})
	}
}
