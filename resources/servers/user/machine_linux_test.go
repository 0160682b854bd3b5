package user_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// TestMachine runs the tests that change accounts. They share one disposable machine.
func TestMachine(t *testing.T) {
	m := box{machine.StartWithSettle(t)}
	m.Shell(t, `printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d # a package must not start its server on all addresses
		chmod +x /usr/sbin/policy-rc.d`)
	t.Run("accounts", func(t *testing.T) { m.walk(t, accountSteps) })
	t.Run("plans", m.testPlans)
	t.Run("refusals", func(t *testing.T) {
		m.walk(t, refusalSteps)
		// The last steps have left a link in the home. It must not save the user from a lock.
		path := m.Write(t, "lock.yaml", `- user: [{boss: {locked: true, ssh_keys: []}}]`)
		m.settle(t, "settle apply --no-state "+path, 1, "refusing to follow")
		m.settle(t, "getent shadow boss", 0, "boss:!")
	})
	t.Run("directory service", func(t *testing.T) {
		m.install(t, "libnss-extrausers")
		m.walk(t, directorySteps)
	})
	t.Run("server", m.testServer)
	m.Shell(t, "rm -f /run/sshd.pid") // the next tests edit sshd's files without a reload, which would be unmet
	t.Run("access", m.testAccess)
	t.Run("guards", m.testGuards)
	t.Run("recurse_owner", func(t *testing.T) { m.walk(t, treeSteps) })
	t.Run("ageing", m.testAgeing)
	t.Run("key pair", func(t *testing.T) { m.walk(t, pairSteps) })
	t.Run("sites", m.testSites)
	t.Run("undo", m.testUndo)
	t.Run("leavers", m.testLeavers)
	t.Run("last admin", m.testLastAdmin)
	t.Run("lost sudo", m.testLostSudo)
	t.Run("ended access", m.testEndedAccess)
}

func (m box) testPlans(t *testing.T) {
	path := m.Write(t, "new.yaml", "- user: [{new: {}}]\n- exec: [{first: {command: touch done, user: new, creates: done}}]")
	m.settle(t, "settle plan --strict --no-state "+path, 0, "checked again after user#new")

	path = m.Write(t, "unit.yaml", `
- exec: [{install: {command: "true"}}]
- file: [{/etc/shop.conf: {content: "", require: exec#install}}]
- service: [{shop: {subscribe: file#/etc/shop.conf}}]`)
	m.settle(t, "settle plan --no-state "+path, 0, "once exec#install has created shop.service")

	path = m.Write(t, "template.yaml", `
- exec: [{migrate: {command: "true", before: service#shop@a}}]
- file: [{/etc/systemd/system/shop@.service: {content: "", notify: service#shop@a}}]
- service: [{shop@a: {}}]`)
	m.settle(t, "settle plan --no-state "+path, 0, "once file#/etc/systemd/system/shop@.service has created shop@a.service")

	path = m.Write(t, "refresh.yaml", `
- exec: [{fetch: {command: "true"}}]
- file: [{/etc/shop.conf: {content: "", require: exec#fetch}}]
- service: [{systemd-journald: {subscribe: file#/etc/shop.conf}}]`)
	m.settle(t, "settle plan --no-state "+path, 0, "will be refreshed if file#/etc/shop.conf changes")

	path = m.Write(t, "shell.yaml", "- group: [{new: {}}]\n- user: [{new: {groups: [new], shell: /bin/bahs}}]")
	m.settle(t, "settle plan --no-state "+path, 0, "shell /bin/bahs: file does not exist")

	path = m.Write(t, "bound.yaml", `- user: [{daemon: {shell: /bin/sh, comment: daemon}}]`)
	m.settle(t, "settle plan --out /tmp/bound "+path, 0, "→ /bin/sh", "!comment")
	m.settle(t, "usermod -c other daemon; settle apply --plan /tmp/bound "+path, 69, "another change than the plan showed")
}

type box struct{ *machine.Machine }

func (m box) install(t *testing.T, names string) {
	t.Helper()
	m.RequirePackages(t, names)
	m.Shell(t, "DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends "+names)
}

// settle runs a command line that has to end with an exit code and print some texts. A text
// that starts with "!" must not be printed.
func (m box) settle(t *testing.T, line string, code int, texts ...string) {
	t.Helper()
	out, got := m.Run(t, "sh", "-c", "PATH=/share:$PATH; "+line)
	if got != code {
		t.Fatalf("%s: exit %d, want %d:\n%s", line, got, code, out)
	}
	for _, text := range texts {
		if text, unwanted := strings.CutPrefix(text, "!"); strings.Contains(out, text) == unwanted {
			t.Errorf("%s: contains %q is %t:\n%s", line, text, unwanted, out)
		}
	}
}

// step is one manifest, applied to the machine that the steps before it have left.
type step struct {
	name     string
	before   string // a script
	prefix   string // of settle's command line
	manifest string
	code     int      // of plan and apply with --detailed-exitcode
	shows    []string // in the plan, as for box.settle
	after    string   // a script that has to succeed
}

// skipHomesOfHost returns arguments of find. The machine sees the host's homes, in which other programs may write during the test.
func skipHomesOfHost() string {
	var args strings.Builder
	homes, _ := filepath.Glob("/home/*") // the pattern is valid
	for _, home := range homes {
		args.WriteString("-path '" + home + "' -prune -o ")
	}
	return args.String()
}

// walk applies each step as a saved plan. A change has to be done after one apply, and a
// failure must change nothing.
func (m box) walk(t *testing.T, steps []step) {
	t.Helper()
	accounts := "cat /etc/passwd /etc/group /etc/shadow /etc/gshadow; find /home " + skipHomesOfHost() + "-printf '%p %i %U %m %C@\n'"
	for _, s := range steps {
		t.Run(s.name, func(t *testing.T) {
			if err := os.WriteFile(filepath.Join(m.Share, "step.yaml"), []byte(s.manifest), 0o644); err != nil {
				t.Fatal(err)
			}
			was := m.Shell(t, "rm -rf /tmp/state; cd /\n"+s.before+"\n"+accounts)
			settle := func(words string) string {
				return s.prefix + " /share/settle " + words + " --detailed-exitcode --state-dir /tmp/state /share/step.yaml"
			}
			if s.code == 2 {
				m.settle(t, settle("plan -v --strict --out /tmp/plan"), 2, append(s.shows, "!  may run")...)
				m.settle(t, settle("apply --plan /tmp/plan"), 2)
				m.settle(t, settle("apply"), 0)
			} else {
				m.settle(t, settle("apply -v"), s.code, s.shows...)
				if now := m.Shell(t, accounts); now != was {
					t.Errorf("the accounts have changed from\n%s\nto\n%s", was, now)
				}
			}
			m.Shell(t, `is() { [ "$1" = "$2" ] || { echo "got $1, want $2"; exit 1; }; }
				field() { getent "$1" "$2" | cut -d: -f"$3"; }
				`+s.after)
		})
	}
}
