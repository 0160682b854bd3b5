package guessed_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

const outOfReach = "AllowUsers, DenyUsers or from= of a key admits no remaining admin from the address of a known login"

// A name without an address in AllowUsers counts as the pattern *. After an undone lock-out, only an admin with
// that pattern is admitted without a known login.
func TestWhetherAnAdminIsLeft(t *testing.T) {
	for _, c := range []struct {
		name, before, after, leavers string
		followsLockOut               bool
		want                         string // why none is left
	}{
		{name: "one of two admins leaves", before: "ann; ben", after: "ann"},
		{name: "a new admin replaces the only one", before: "ann", after: "ben"},
		{name: "the only admin loses sudo", before: "ann", after: "ann plain", want: "ann is plain"},
		{name: "the only admin is deleted", before: "ann; app plain", after: "app plain", want: "the account of ann is gone"},
		{name: "a machine without an admin has none to lose", before: "app plain", after: "app plain", want: "no admin is known"},
		{name: "root gives up its login, and keeps su", before: "root", after: "root su; ann plain"},
		{name: "su does not make up for the loss of another admin", before: "root; ann", after: "root su; ann plain", want: "root is su"},

		{name: "the reason is that of an open account", before: "ann; ben", after: "ann closed; ben plain", want: "ben is plain"},
		{name: "or else of one that is not locked", before: "ann; ben", after: "ann locked; ben closed", want: "ben is closed"},
		{name: "it is not that of a leaver", before: "ann; ben", after: "ann plain; ben locked", leavers: "ann", want: "ben is locked"},

		{name: "an admin is narrowed to the address of her logins", before: "ann", after: "ann from=office seen=office"},
		{name: "that address has a typo", before: "ann", after: "ann from=ofice seen=office", want: outOfReach},
		{name: "a second address is added", before: "ann from=office", after: "ann from=office,vpn"},
		{name: "another admin keeps the right address", before: "ann; ben from=office", after: "ann from=ofice seen=office; ben from=office"},
		{
			name:   "the admin who keeps his address has one that nobody uses",
			before: "ann; ben from=ofice", after: "ann from=ofice seen=office; ben from=ofice", want: outOfReach,
		},
		{
			name:   "the admin who leaves had the only right address",
			before: "ann from=office; ben from=ofice", after: "ben from=ofice seen=office", want: outOfReach,
		},
		{
			name:   "the logins of a leaver say nothing of the others",
			before: "ann from=home; ben from=office", after: "ann from=x seen=home; ben from=office", leavers: "ann",
		},
		{
			name:   "root's logins may be those of a backup, so those of other admins count for it",
			before: "root; ann", after: "root from=backup seen=backup; ann from=ofice seen=office", want: outOfReach,
		},
		{name: "root alone goes by its own logins", before: "root", after: "root from=office seen=office"},

		{name: "without a known login, a new address may be a typo", before: "ann", after: "ann from=office", want: outOfReach},
		{name: "without one, dropping one of two addresses looks right", before: "ann from=office,home", after: "ann from=office"},
		{name: "without one, admins who are all new look right, as in a first run", before: "root", after: "root plain; ann from=office"},
		{
			name:   "after an undone lock-out, the other admins have kept the mistake",
			before: "ann; ben from=ofice", after: "ann from=ofice; ben from=ofice", followsLockOut: true, want: outOfReach,
		},
		{name: "su is no way in for a user who is out of reach", before: "root", after: "root su; ann from=ofice seen=office", want: outOfReach},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := &machine{users: c.before, leavers: c.leavers, followsLockOut: c.followsLockOut}
			_, answers := m.change(t, func() { m.users = c.after })
			reason, _, _ := strings.Cut(explain(answers, model.CheckAdmin), ";")
			expect(t, "why no admin is left", reason, c.want)
		})
	}
}

func TestWhatAFirewallCloses(t *testing.T) {
	closed := errors.New("ufw closes port 22")
	for _, c := range []struct {
		name        string
		firewall    model.LockOut
		hasLogin    bool
		port, admin string
	}{
		{name: "an open firewall fails nothing"},
		{name: "one that closes ssh now leaves no admin", firewall: model.LockOut{Now: closed}, admin: closed.Error()},
		{name: "one that closes the next port of sshd fails the port", firewall: model.LockOut{Later: closed}, port: closed.Error()},
		{name: "a real login tells more than the admins", firewall: model.LockOut{Now: closed}, hasLogin: true},
		{name: "it tells nothing of the next port", firewall: model.LockOut{Later: closed}, hasLogin: true, port: closed.Error()},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := &machine{users: "ann", hasLogin: c.hasLogin}
			_, answers := m.change(t, func() { m.firewall = c.firewall })
			expect(t, "why the port fails", explain(answers, model.CheckPort), c.port)
			expect(t, "why no admin is left", explain(answers, model.CheckAdmin), c.admin)
		})
	}
}

func TestWithoutKnownAdminsThePortTellsOfAFirewall(t *testing.T) {
	// An sshd that did not run before has taken no one's login.
	for runsSSHD, want := range map[bool]string{true: "closed", false: ""} {
		m := &machine{runsSSHD: runsSSHD}
		_, answers := m.change(t, func() { m.firewall.Now = errors.New("closed") })
		expect(t, "why the port fails", explain(answers, model.CheckPort), want)
	}
}

func TestTheSourcesOfAFirewallAreCompared(t *testing.T) {
	m := &machine{users: "ann", firewall: model.LockOut{Reached: []string{"office"}}}
	m.change(t, func() { m.firewall.Reached = nil })
	expect(t, "the former sources", strings.Join(m.asked, " "), "office")
}

func TestWhoHasLostAccess(t *testing.T) {
	lockOut := []string{model.CheckAdmin}
	for _, c := range []struct {
		name, after, leavers string
		changed              string // the accounts that the run has changed
		worse                []string
		lost, replaced       string
		lastResort           string
	}{
		{name: "both admins have lost sudo", after: "ann plain; ben plain", worse: lockOut, lost: "ann ben"},
		{name: "an account that the run has closed may be a leaver's", after: "ann locked; ben plain", changed: "ann", worse: lockOut, lost: "ben"},
		{name: "one that a setting of sshd has closed is not", after: "ann closed; ben plain", worse: lockOut, lost: "ann ben"},
		{name: "an admin who waits for pruning does not return", after: "ann plain; ben plain", leavers: "ann", worse: lockOut, lost: "ben"},
		{name: "unless all admins do", after: "ann plain; ben plain", leavers: "ann ben", worse: lockOut, lost: "ann ben"},
		{
			name: "when the run has closed all accounts, one returns that is not locked", after: "ann locked; ben closed", changed: "ann ben",
			worse: lockOut, lastResort: "ben",
		},
		{name: "a broken site names the admin whom a new one has replaced", after: "ann locked; ben; eve", changed: "ann", replaced: "ann"},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := &machine{users: "ann; ben", leavers: c.leavers}
			guesses, answers := m.change(t, func() { m.users = c.after })
			order := undo.Order{Worse: c.worse}
			isLastResort := guesses.RecordLostAdmins(&order, answers, func(user string) bool { return strings.Contains(c.changed, user) })
			expect(t, "the lost admins", strings.Join(order.Lost, " "), c.lost)
			expect(t, "the replaced admins", strings.Join(order.Replaced, " "), c.replaced)
			expect(t, "the last resort", order.Login, c.lastResort)
			expect(t, "it is worth a warning", isLastResort, c.lastResort != "")
		})
	}
}

// An undo tries no other remaining admin when its choice is open but cannot log in or become root, when only a
// command has closed that account, or when a partial undo has caused the lock-out. Its last choice is the first open
// account in /etc/passwd that waits for pruning, unless all former admins have left the manifest.
// Its first choice is the open account from which the run has taken the least.
func TestWhomAnUndoTriesNext(t *testing.T) {
	for _, c := range []struct{ name, after, leavers, tried, want string }{
		{name: "the chosen account has stayed closed", after: "ann closed; ben locked; eve closed", tried: "ann", want: "eve"},
		{name: "in the end also a locked one", after: "ann closed; ben locked; eve closed", tried: "ann eve", want: "ben"},
		{name: "all have been tried", after: "ann closed; ben locked; eve closed", tried: "ann eve ben"},
		{name: "the chosen account is open, so another one would not help", after: "ann plain; ben locked; eve closed", tried: "ann"},
		{name: "a leaver is better than no admin", after: "ann plain; ben plain; eve plain", leavers: "ben eve", tried: "ann", want: "ben"},
		{name: "but only one leaver", after: "ann plain; ben plain; eve plain", leavers: "ben eve", tried: "ann ben"},
		{name: "and none whose account is closed", after: "ann plain; ben locked; eve locked", leavers: "ben eve", tried: "ann"},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := &machine{users: "ann; ben; eve", leavers: c.leavers}
			guesses, answers := m.change(t, func() { m.users = c.after })
			expect(t, "the next admin", guesses.FindFallback(answers, strings.Fields(c.tried)), c.want)
		})
	}
}
