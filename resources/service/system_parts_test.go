//go:build linux

package service_test

import "strings"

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
	expect("check", "good", 1, part)
	expect("apply --strict --detailed-exitcode", "good", 0, part)
	expect("apply", "wrong", 0, part) // it did not run before this refresh
	expect("apply", "good", 0, noPart)
	expect("apply", "wrong", 1, "restart: "+part)
	expect("apply", "good", 0, noPart)

	defer h.logCalls()()
	h.converges("stay: {steady: 0}")
	h.sh("rm /root/calls")
	h.settle("apply", "stay: {steady: 0}")
	if calls := h.sh("cat /root/calls"); calls != "show" {
		h.t.Errorf("for a oneshot without parts, systemctl was called for\n%s", calls)
	}
}
