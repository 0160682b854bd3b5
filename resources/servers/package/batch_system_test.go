//go:build linux

package pkg_test

import "strings"

// reset removes all packages of the tests.
const reset = "apt-mark unhold tool lib app >/dev/null; dpkg --purge plugin addon tool app rival lib mta friend quiet slow bad 2>&1\n"

// subscribers has a command for each of three packages.
const subscribers = `
  - exec:
      - after-app: {command: touch /root/app, refreshonly: true, subscribe: package#app}
      - after-mta: {command: touch /root/mta, refreshonly: true, subscribe: package#mta}
      - after-dpkg: {command: touch /root/dpkg, refreshonly: true, subscribe: package#dpkg}`

// counts expects how often a piece of work starts a program.
func (h *host) counts(want, program string, work func()) {
	h.t.Helper()
	calls := h.countCalls(program)
	work()
	if got := calls(); got != want {
		h.t.Errorf("%s was started %s times, want %s", program, got, want)
	}
}

// Packages share a transaction if they agree in removals, recommends, conffiles, environment, update, lock_timeout, repositories and provider. The
// first resource shows the dependencies of all, and one process sets their marks.
// Removals form their own transactions. A resource with a guard, timeout, sensitive, source, a group, a suite or a hold acts alone.
func (h *host) testBatch() {
	h.Shell(h.t, reset+"apt-get -q update; rm -f /root/app /root/mta /root/dpkg /var/log/apt/eipp.log.xz")
	resources := []string{"app: {}", "dpkg: {}", "mta: {hold: true}", "tool: {ensure: 1.0-1}" + subscribers}
	h.counts("1", "apt-get", func() {
		h.exits(0, "one transaction with package#mta, package#tool", "plan --out /root/plan.json", resources...)
	})
	h.Shell(h.t, "test ! -e /var/log/apt/eipp.log.xz") // a plan writes no log of apt
	h.counts("2", "apt-get", func() { h.exits(0, "5 changed", "apply --parallel 2 --plan /root/plan.json", resources...) })
	h.expect("mta", "1.0 hi")
	h.expect("tool", "1.0-1 ii")
	h.Shell(h.t, "test -e /root/app; test -e /root/mta; test ! -e /root/dpkg; apt-mark unhold mta\n"+reset)

	// An edge, another option and another resource each part a transaction.
	for _, apart := range [][]string{
		{"app: {}", "mta: {require: package#app}"},
		{"app: {}", "mta: {recommends: false}"},
		{"app: {}", "mta: {onlyif: 'true'}"},
		{"app: {}\n  - exec:\n      - 'true': {}\n  - package:", "mta: {}"},
	} {
		if out, code := h.settle("plan", apart...); code != 0 || strings.Contains(out, "one transaction") {
			h.t.Errorf("%q: plan exits %d:\n%s", apart, code, out)
		}
	}
	// A package that is skipped, or not selected, is not installed with its neighbour.
	h.exits(1, "1 skipped", "apply", "dpkg: {}\n  - exec:\n      - 'false': {}\n  - package:", "lib: {}", "mta: {require: exec#false}")
	h.exits(0, "1 changed", "apply --only app", "app: {}", "mta: {}")
	h.expect("mta", "")
	h.counts("2", "apt-get", func() { h.converges("app: {ensure: absent}", "lib: {ensure: absent}") })

	// A plain file installs no package.
	h.exits(0, `"may_run": 0`, "plan -o json", "mta: {require: file#/root/plain}\n  - file:\n      - /root/plain: {content: x}")
}

func (h *host) testFailedBatch() {
	h.Shell(h.t, reset)
	h.exits(0, "fails together with package#rival (rival conflicts with app", "plan", "app: {}", "rival: {}")
	out, code := h.settle("apply", "app: {}", "bad: {}", "mta: {}"+strings.ReplaceAll(subscribers, "package#dpkg", "package#bad"))
	if code != 1 || !strings.Contains(out, "package#bad failed: the post-installation script") || !strings.Contains(out, "4 changed, 1 failed, 1 skipped") {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
	h.expect("mta", "1.0 ii")

	// Under a saved plan the failure is the same.
	h.Shell(h.t, reset)
	h.exits(0, "3 to install", "plan --out /root/plan.json", "app: {}", "bad: {}", "mta: {}")
	h.exits(1, "I fail", "apply --plan /root/plan.json", "app: {}", "bad: {}", "mta: {}")
	h.expect("mta", "1.0 ii")

	// The first package brings the repository of the second, in a file that looks old.
	h.Shell(h.t, reset+debTools+`repo=/srv/extra; build extra 1.0 '' '' ''; publish
repo=/srv/repo; build release 1.0 '' "echo 'deb [trusted=yes] file:/srv/extra ./' >/etc/apt/sources.list.d/extra.list; touch -d 2020-01-01 /etc/apt/sources.list.d/*" ''; publish`)
	h.converges("release: {}", "extra: {}")
	h.expect("extra", "1.0 ii")
	h.Shell(h.t, "dpkg --purge release extra; rm /etc/apt/sources.list.d/extra.list")
}

func (h *host) testKilledBatch() {
	h.Shell(h.t, reset+"rm -rf /root/state /root/app /root/mta")
	resources := []string{"slow: {}", "app: {}", "mta: {}", "dpkg: {}" + subscribers}
	h.settle("validate", resources...) // writes the manifest
	h.during("/share/settle apply --state-dir /root/state /share/settle.yaml", "kill -KILL $pid")
	h.converges(resources...)
	h.Shell(h.t, "test -e /root/app; test -e /root/mta; test ! -e /root/dpkg")
	h.exits(0, "3 to remove", "plan --prune", "dpkg: {}")

	// After Ctrl-C each package is reported, and recorded too.
	h.Shell(h.t, reset+"rm -rf /root/state")
	h.settle("validate", "slow: {}", "app: {}", "mta: {}")
	out := h.during("/share/settle apply --state-dir /root/state /share/settle.yaml", `kill -INT $pid
until grep -q 'interrupted: waiting' /root/slow.log; do test -d /proc/$pid; sleep 0.05; done`)
	if !strings.Contains(out, "the transaction of package#slow has done a part of its work") || strings.Contains(out, "not reached") {
		h.t.Errorf("the interrupted run says:\n%s", out)
	}
	h.converges("slow: {}", "app: {}", "mta: {}")
	h.exits(0, "3 to remove", "plan --prune", "dpkg: {}")
}
