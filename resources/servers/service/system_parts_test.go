//go:build linux

package service_test

import (
	"fmt"
	"strings"
)

// The units are built as PostgreSQL's are. The oneshot wants one of its parts, and a unit that is no part.
func (h *host) testParts() {
	h.sh(`cd /etc/systemd/system
printf '[Unit]\nWants=piece@main.service broken.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n' >whole.service
printf '[Unit]\nPartOf=whole.service\nBefore=whole.service\nStartLimitIntervalSec=0\n[Service]\nExecStartPre=/bin/grep good /root/piece.%%i\nExecStart=/bin/sleep 1000\n' >piece@.service
systemctl daemon-reload; ! systemctl start piece@manual`)
	const (
		part   = "its part piece@main.service failed"
		noPart = ""
	)
	expect := func(command, content string, code int, want string) {
		h.t.Helper()
		text := withFile("/root/piece.main", content, "whole: {steady: 0, tries: 2, try_sleep: 0, subscribe: file#/root/piece.main}")
		out, got := h.manifest(command, strings.Replace(text, "file-and-service", "parts", 1))
		if got != code || !strings.Contains(out, want) || want == noPart && strings.Contains(out, "its part") {
			h.t.Errorf("%s with %q exits %d, want %d and %q:\n%s", command, content, got, code, want, out)
		}
	}
	expect("apply", "good", 0, noPart)
	expect("check", "good", 0, noPart)

	h.sh("systemctl kill -s KILL piece@main")
	h.await("systemctl -q is-failed piece@main")
	expect("check", "good", 1, part+" (signal, status 9); see systemctl status piece@main.service")
	expect("plan --detailed-exitcode", "good", 2, part)
	expect("apply --strict --detailed-exitcode", "good", 2, part)
	h.expect("piece@main", "ActiveState", "active")

	h.sh("systemctl kill -s KILL piece@main")
	h.await("systemctl -q is-failed piece@main")
	expect("apply", "wrong", 1, "settle/unmet/service#whole") // it did not run before this refresh
	expect("apply", "wrong", 1, "settle/unmet/service#whole") // its start fails
	expect("apply", "good", 0, noPart)
	expect("apply", "wrong", 1, "restart: "+part)
	expect("apply", "good", 0, noPart)

	h.testUndoOfParts()
	h.testUndoOfRepairs()
	h.testReloadBesideAFailedPart()

	defer h.logCalls()()
	const plain = "name: plain\nresources: [service: [stay: {steady: 0}]]\n" // under its own name, it has no leftovers to ask about
	h.says("apply", plain, 0)
	h.sh("rm /root/calls")
	h.says("apply", plain, 0)
	if calls := h.sh("cat /root/calls"); calls != "show" {
		h.t.Errorf("for a oneshot without parts, systemctl was called for\n%s", calls)
	}
}

func (h *host) testUndoOfParts() {
	manifest := func(name, refresh string) string {
		return fmt.Sprintf(`name: group-%[1]s
resources:
  - file: [/root/member.%[1]s: {content: wrong, notify: service#group}]
  - service: [group: {unit: group@%[1]s, refresh: %[2]s}]
`, name, refresh)
	}
	// Only a part that has been up for ten seconds is judged. These have started with the machine.
	h.await("test $(ps -o etimes= -p $(systemctl show --value -p MainPID member@restart)) -gt 11")
	for _, refresh := range []string{"restart", "reload"} {
		part := "member@" + refresh + ".service"
		h.says("apply", manifest(refresh, refresh), 1, refresh+": its part "+part+" failed", "systemctl status "+part, "service#group passes again")
		h.expect(part, "ActiveState", "active")
		h.says("apply", manifest(refresh, refresh), 1, "would repeat a change that was undone")
	}

	h.sh(`printf '[Unit]\nPartOf=group@pair.service\n[Service]\nExecStart=/bin/false\n' >/etc/systemd/system/dud.service
systemctl add-wants group@pair.service dud.service 2>&1; systemctl start dud; systemctl kill -s KILL member@down`)
	h.await("systemctl -q is-failed dud && systemctl -q is-failed member@down")
	h.says("apply", manifest("pair", "restart"), 1, "service#group passes again")
	h.expect("member@pair", "ActiveState", "active")
	h.says("apply", manifest("down", "restart"), 1, "settle/unmet/service#group", "systemctl status member@down.service")
	h.sh("grep -q wrong /root/member.down")
}

// Each run brings a running service down, and the resource of that service starts it again.
func (h *host) testUndoOfRepairs() {
	manifest := func(name, other, member string) string {
		return fmt.Sprintf(`name: group-%[1]s
resources:
  - file: [/root/member.%[1]s: {content: wrong, notify: service#group@%[1]s}, /root/other.%[1]s: {content: %[2]s}]
  - service: [group@%[1]s: {}, member@%[1]s: {%[3]s}]
`, name, other, member)
	}
	h.says("apply", manifest("both", "a", ""), 1, "undo of this run")
	h.says("apply", manifest("both", "b", ""), 1, "held: file#/root/member.both")
	h.says("apply", manifest("both", "b", ""), 1, "held: file#/root/member.both")
	h.expect("member@both", "ActiveState", "active")

	// The step also enables the unit. The next plan shows only that part, which is no correction.
	h.says("apply", manifest("enabled", "a", "enable: true"), 1, "undo of this run")
	h.says("apply", manifest("enabled", "b", "enable: true"), 1, "held: file#/root/member.enabled")
	h.expect("member@enabled", "ActiveState", "active")
	h.expect("member@enabled", "UnitFileState", "enabled")

	// That part stays due while the service waits for the held file.
	const waiting = "enable: true, require: file#/root/member.waiting"
	h.says("apply", manifest("waiting", "a", waiting), 1, "undo of this run")
	h.says("apply", manifest("waiting", "b", waiting), 1, "held: file#/root/member.waiting")
	h.expect("member@waiting", "ActiveState", "active")

	const paused = `name: group-paused
resources:
  - exec: [pause: {command: systemctl stop member@paused, undo: /bin/true}]
  - service: [member@paused: {steady: 0}]
`
	h.says("apply", paused, 0, "started")
	const askProcess = "systemctl show --value -p MainPID member@paused"
	ofTheRun := h.sh(askProcess)
	h.says("undo --yes", paused, 0, "exec#pause")
	h.expect("member@paused", "ActiveState", "active")
	if h.sh(askProcess) == ofTheRun {
		h.t.Error("the process that the undone run has started still runs")
	}
}

// The service is watched after its reload, and again after the start of its part. Later resources still run one at a time.
func (h *host) testReloadBesideAFailedPart() {
	h.sh("systemctl start group@twice; systemctl kill -s KILL member@twice")
	h.await("systemctl -q is-failed member@twice")
	h.says("apply", `name: group-twice
resources:
  - file: [/root/other.twice: {content: a, notify: service#group@twice}]
  - service: [group@twice: {refresh: reload, steady: 0}]
  - exec:
      - defaults: {provider: shell, require: service#group@twice}
      - first: {command: mkdir /root/busy; systemctl daemon-reload; rmdir /root/busy}
      - second: {command: mkdir /root/busy; systemctl daemon-reload; rmdir /root/busy}
`, 0, "exec#second")
	h.expect("member@twice", "ActiveState", "active")
}
