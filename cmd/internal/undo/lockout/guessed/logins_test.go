package guessed_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
)

func (m *machine) testAccess(_ context.Context, list *model.Access) (rows model.AccessRows) {
	m.tried++
	for _, from := range list.From {
		row := model.AccessRow{Admin: list.Admins[0], From: from, Result: model.AccessNo}
		switch login := row.Admin + "@" + from; {
		case slices.Contains(strings.Fields(m.logins), login):
			row.Result = model.AccessRoot
		case slices.Contains(strings.Fields(m.logins), login+"?"):
			row.Result = model.AccessUnknown
		}
		rows = append(rows, row)
	}
	return rows
}

func TestLoginTestWithoutAnAccessSection(t *testing.T) {
	const pam, sshd, ana, ben = "/etc/pam.d/sshd", "/etc/ssh/sshd_config.d/a.conf", "ana@127.0.0.1", "ben@127.0.0.1"
	for _, c := range []struct {
		name, path, before, users, after string
		stopsSSHD, isLockOut             bool
		tried                            int
	}{
		{name: "a mistake in PAM", path: pam, before: ana, users: "ana; ben", isLockOut: true, tried: 5},
		{name: "a mistake in sshd", path: sshd, before: ana, users: "ana", isLockOut: true, tried: 3},
		{name: "a correct change", path: pam, before: ana, users: "ana; ben", after: ana, tried: 2},
		{name: "another file", path: "/etc/ssh/ssh_config", before: ana, users: "ana"},
		{name: "the test has failed before", path: pam, users: "ana", tried: 1},
		{name: "a new admin takes over", path: sshd, before: ana, users: "ana; ben", after: ben, tried: 3},
		{name: "PAM admits only the office", path: pam, before: ana, users: "ana seen=office", after: "ana@office", tried: 3},
		{name: "sshd admits no known address", path: sshd, before: ana, users: "ana; ben from=vpn", tried: 2},
		{name: "the test cannot tell", path: pam, before: ana, users: "ana", after: ana + "?", tried: 2},
		{name: "sshd is stopped", path: sshd, before: ana, users: "ana", stopsSSHD: true, tried: 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m, before := &machine{users: "ana", logins: c.before, runsSSHD: true}, verdict.Before{model.CheckAdmin: true}
				guesses := m.newGuesses()
				guesses.Remember(before, guesses.AddBuiltinChecks(t.Context(), verdict.Before{}, nil))
				guesses.PrepareLoginTest(t.Context(), &model.Reversal{
					Targets: []model.UndoTarget{{Object: model.PathObject(c.path)}},
				})
				m.users, m.logins, m.runsSSHD = c.users, c.after, !c.stopsSSHD
				reason := explain(guesses.AddBuiltinChecks(t.Context(), before, nil), model.CheckAdmin)
				expect(t, "a lockout: "+reason, strings.Contains(reason, "a test login of ana"), c.isLockOut)
				expect(t, "login tests", m.tried, c.tried)
			})
		})
	}
}
