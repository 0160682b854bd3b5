//go:build linux

package service_test

import (
	"fmt"
	"strings"
)

// says runs settle with a manifest, and wants an exit code and texts in the output.
func (h *host) says(command, manifest string, code int, texts ...string) {
	h.t.Helper()
	out, got := h.manifest(command, manifest)
	for _, text := range texts {
		if got != code || !strings.Contains(out, text) {
			h.t.Errorf("%s: want exit %d and %q, got exit %d:\n%s", command, code, text, got, out)
		}
	}
}

// addReloader starts a unit that can be reloaded.
func (h *host) addReloader(name string) {
	h.sh(fmt.Sprintf(`printf '[Service]\nExecStart=/bin/sleep 1000\nExecReload=/bin/true\n' >/etc/systemd/system/%s.service
systemctl daemon-reload; systemctl start %[1]s`, name))
}

func (h *host) testGuardedRefresh() {
	h.addReloader("guarded")
	manifest := func(content string) string {
		return fmt.Sprintf(`name: guarded
resources:
  - file: [/root/guarded: {content: %s}]
  - service: [guarded: {refresh: reload, steady: 0, subscribe: file#/root/guarded, onlyif: grep -q good /root/guarded, on_refresh: check}]
`, content)
	}
	h.says("plan", manifest("worse"), 0, "may run", "action: reload")
	h.says("apply", manifest("worse"), 0, "onlyif exit 1: the refresh stays owed", "1 refresh owed")
	h.says("apply", manifest("worse"), 0, "0 changed", "1 refresh owed")
	h.sh("printf good >/root/guarded") // no publisher changes any more
	h.says("apply", manifest("good"), 0, " reloaded ", "refresh owed by file#/root/guarded", "1 changed")
	h.says("owed", manifest("good"), 0, "nothing is owed")
}

func (h *host) testRestartOn() {
	h.addReloader("twofold")
	manifest := func(conf, env int) string {
		return fmt.Sprintf(`name: twofold
resources:
  - file:
      - conf: {path: /root/twofold.conf, content: "%d"}
      - env-1: {path: /root/twofold.env, content: "%d"}
  - service: [twofold: {refresh: reload, steady: 0, subscribe: file#conf, restart_on: [file#env-*], tags: late}]
`, conf, env)
	}
	h.says("apply", manifest(1, 1), 0, " restarted ", "3 changed")
	before := h.invocation("twofold")
	h.says("plan", manifest(2, 1), 0, "would reload")
	h.says("apply", manifest(2, 1), 0, " reloaded ")
	h.says("apply --skip-tags late", manifest(3, 1), 0, "1 refresh owed")
	h.says("apply", manifest(3, 1), 0, " reloaded ")
	if h.invocation("twofold") != before {
		h.t.Error("a reload has restarted the unit")
	}
	h.says("apply --skip-tags late", manifest(3, 2), 0, "1 refresh owed")
	h.says("plan", manifest(4, 2), 0, "would restart")
	h.says("apply", manifest(4, 2), 0, " restarted ")
	if h.invocation("twofold") == before {
		h.t.Error("the owed restart has not restarted the unit")
	}
}

func (h *host) testCauses() {
	manifest := func(service string) string {
		return fmt.Sprintf(`name: causes
resources:
  - exec: [install: {command: "true"}]
  - file: [conf: {path: /root/causes.conf, content: x}]
  - service: [%s]
`, service)
	}
	h.says("plan", manifest("brandnew: {}"), 0, "may run", "known after exec#install")
	h.says("plan", manifest("slepeer: {}"), 1, "did you mean sleeper.service?")
	h.says("plan", manifest("brandnew: {subscribe: file#conf}"), 0, "once exec#install has created brandnew.service")
	h.says("plan", manifest("brandnew: {require: exec#install}"), 0, "once exec#install has created")
	h.says("plan", `name: causes
resources:
  - package: [brandnew: {}]
  - exec: [certify: {command: "true"}]
  - file: [conf: {path: /root/causes.conf, content: x, require: package#brandnew}]
  - service: [brandnew: {subscribe: [file#conf, exec#certify]}]
`, 0, "once package#brandnew has created")
	afterFile := func(service string) string {
		return strings.Replace(manifest(service+": {require: file#conf}"), "  - exec: [install: {command: \"true\"}]\n", "", 1)
	}
	h.says("plan", afterFile("brandnew"), 1, "there is no unit brandnew.service")
	h.sh("ln -s /root/causes.conf /etc/systemd/system/dangling.service")
	h.says("plan", afterFile("dangling"), 0, "may run", "now: there is no unit dangling.service\n")
	h.sh("rm /etc/systemd/system/dangling.service; systemctl start second; systemctl stop sleeper")
	h.says("plan -o json", manifest("second: {require: file#conf}, sleeper: {require: file#conf}"), 0, `"may_run": 0`, `"stable": 1`)
}

func (h *host) testRebootAfterFailedRefresh() {
	const manifest = `name: elder
resources:
  - file: [/root/elder: {content: bad}]
  - service: [elder: {refresh: reload, steady: 0, subscribe: file#/root/elder}]
  - exec: [reboot: {command: touch /root/rebooted, reboots: true}]
`
	h.sh("echo good >/root/elder")
	// Only a service that has been up for ten seconds is judged. This one has started with the machine.
	h.await("test $(ps -o etimes= -p $(systemctl show --value -p MainPID elder)) -gt 10")
	h.says("apply", manifest, 1, "skipped         service#elder failed", "service#elder passes again")
	h.sh("grep -q good /root/elder; test ! -e /root/rebooted")

	h.says("apply", `name: elder-typo
resources:
  - file: [typo: {path: /etc/systemd/system/elder.service, content: "[Service]\nExecstart=/bin/sleep infinity\n"}]
  - service: [elder: {refresh: reload, steady: 0, subscribe: file#typo}]
`, 1, "bad-setting", "service#elder passes again")

	// A service has failed for good once systemd has marked it as failed, and no socket or timer can start it again.
	// No one starts a failed unit again, so only the check of something else has patience.
	out, code := h.manifest("apply", `name: elder-fails
checks:
  up: systemctl is-active elder
  slow: {command: "sh -c 'test ! -e /root/slow || ! mkdir /root/slow.asked'", covers: file#/root/slow, patience: 20s}
resources:
  - file: [/root/slow]
  - file: [broken: {path: /etc/systemd/system/elder.service.d/x.conf, parents: true, content: "[Service]\nExecStartPre=/bin/false\n"}]
  - service: [elder: {steady: 0, subscribe: file#broken}]
`)
	if code != 1 || !strings.Contains(out, "service#elder passes again") || !strings.Contains(out, "waiting up to 20s") {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
}
