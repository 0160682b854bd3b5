//go:build linux

package pkg_test

import "strings"

// exits expects an exit code, and a text in the output.
func (h *host) exits(code int, want, command string, resources ...string) {
	h.t.Helper()
	if out, got := h.settle(command, resources...); got != code || !strings.Contains(out, want) {
		h.t.Errorf("%s exits %d, want %d with %q:\n%s", command, got, code, want, out)
	}
}

const purgeOverlapping = "dpkg --purge plugin addon tool app rival lib 2>&1"

func (h *host) testMovedDuringApply() {
	h.Shell(h.t, purgeOverlapping+`; cd /srv/repo; cp Packages Packages.old
awk 'BEGIN { RS = ""; ORS = "\n\n" } !/Version: 2:/' Packages.old >Packages; apt-get -q update`)
	resources := []string{"lib: {}", "addon: {update: 1ms, require: package#lib}"}
	h.exits(0, "+ tool 1.1-1", "plan --out /root/plan.json", resources...)
	h.Shell(h.t, "cd /srv/repo; mv Packages.old Packages")
	h.exits(69, "than the plan showed: + tool 2:0.5-1", "apply --plan /root/plan.json", resources...)
	h.expect("tool", "")
}

func (h *host) testOverlappingPlan() {
	h.Shell(h.t, purgeOverlapping+"; apt-get -qy install app")
	resources := []string{"addon: {}", "plugin: {}", "tool: {ensure: 1.1-1}", "rival: {}", "app: {ensure: absent}"}
	h.exits(0, "+ tool 1.1-1", "plan --out /root/plan.json", resources...)
	h.exits(0, "5 changed", "apply --plan /root/plan.json", resources...)
	h.expect("tool", "1.1-1 ii")
	h.expect("app", "")
	h.Shell(h.t, purgeOverlapping+"; apt-get -qy install lib")
	h.exits(0, "installed       tool ", "apply", "both: {package: [lib, tool]}")
	h.Shell(h.t, purgeOverlapping)
	h.fails("declares 1.0-1: change one of the declarations", "plugin: {}", "tool: {ensure: 1.0-1}")
}

func (h *host) testServedRefresh() {
	const restart = "\n  - exec:\n      - restart: {command: 'true', refreshonly: true, subscribe: package#tool}"
	const old = purgeOverlapping + "; apt-get -qy install tool=1.0-1"
	h.Shell(h.t, old)
	h.exits(0, "refreshed by package#tool", "apply", "plugin: {}", "tool: {ensure: latest}"+restart)

	h.Shell(h.t, old)
	h.exits(0, "1 refresh owed", "apply --only plugin", "plugin: {}", "tool: {ensure: latest}"+restart)
	h.exits(0, "by package#tool", "apply", "plugin: {}", "tool: {ensure: latest}"+restart)

	// The subscriber may run before the other transaction has ended: it is owed no second refresh.
	h.Shell(h.t, old)
	both := []string{"tool: {ensure: latest}", "plugin: {}" + restart}
	h.exits(0, "refreshed by package#tool", "apply --parallel 3", both...)
	h.exits(0, "0 changed", "apply", both...)

	// The run is killed between the two packages.
	const kill = "\n  - exec:\n      - kill: {provider: shell, command: kill -9 $PPID}\n  - package:"
	h.Shell(h.t, old)
	h.settle("apply", "plugin: {}"+kill, "tool: {ensure: latest}"+restart)
	h.expect("tool", "2:0.5-1 ii")
	h.exits(0, "exec#restart", "apply", "plugin: {}", "tool: {ensure: latest}"+restart)
	h.Shell(h.t, purgeOverlapping)
}

func (h *host) testRollback() {
	h.exits(1, "1 changed, 1 failed", "apply", "both: {package: [bad, app]}", "lib: {}") // lib needs no repair
	h.converges("bad: {ensure: 0.9}")
	h.expect("bad", "0.9 ii")
	h.Shell(h.t, "dpkg --purge bad app lib")
}
