//go:build linux

package service_test

import "strings"

func (h *host) testUnits() {
	h.converges("sleeper: {enable: true, steady: 0}", "app@blue: {enable: true, steady: 0}",
		"stay: {steady: 0}", // s10: active (exited) counts as running
		"also.socket: {ensure: running, enable: true, steady: 0}")
	h.expect("sleeper", "ActiveState", "active")
	h.expect("app@blue", "UnitFileState", "enabled")
	h.converges("sleeper: {ensure: stopped, enable: false}", "nosuch: {ensure: stopped, enable: false}")
	h.expect("sleeper", "ActiveState", "inactive")
}

// testEnable has a unit in each state that can be enabled, or counts as enabled.
func (h *host) testEnable() {
	h.sh(`systemctl enable --runtime -q runtime; systemctl link -q /opt/linked.service
systemctl enable -q gone; systemctl start gone; systemctl show -p UnitFileState gone; rm /etc/systemd/system/multi-user.target.wants/gone.service`)
	h.expect("gone", "UnitFileState", "enabled") // systemd remembers its last answer
	services := []string{
		"runtime: {ensure: any, enable: true}", "linked: {ensure: any, enable: true}", "gone: {ensure: any, enable: true}",
		"nick: {ensure: any, enable: true}",                // an alias of behind
		"also: {ensure: any, enable: true}",                // s5: indirect for ever
		"aliased: {ensure: any, enable: true}",             // s5
		"srv-generated.mount: {ensure: any, enable: true}", // s4
		"script: {ensure: any, enable: true}",              // s12: a SysV script
		"self: {ensure: any, enable: true}",                // it asks for no link: disabled for ever
	}
	out := h.converges(services...)
	if warning := "srv-generated.mount is generated from other configuration"; !strings.Contains(out, warning) {
		h.t.Errorf("no warning %q:\n%s", warning, out)
	}
	if strings.Contains(out, "installation config") || strings.Contains(out, "Executing") {
		h.t.Errorf("the output is more than the changed links:\n%s", out)
	}
	states := h.sh("systemctl is-enabled runtime linked gone behind also.socket aliased; systemctl is-enabled script 2>/dev/null")
	if want := strings.TrimSpace(strings.Repeat("enabled\n", 7)); states != want {
		h.t.Errorf("states\n%s", states)
	}
	// What nobody knows before is not called stable, and is not promised.
	plan, code := h.settle("plan --detailed-exitcode", services...)
	if code == 1 || strings.Count(plan, "may run") < 2 || strings.Contains(plan, "would ") {
		h.t.Errorf("plan exits %d:\n%s", code, plan)
	}
	if out, code := h.settle("apply", "static: {ensure: any, enable: true}"); code != 1 || !strings.Contains(out, "settle/unmet/service#static") {
		h.t.Errorf("enabling a static unit exits %d:\n%s", code, out)
	}
}

func (h *host) testDisable() {
	h.sh(`systemctl enable -q both; systemctl enable --runtime -q both; systemctl enable -q /opt/kept.service`)
	h.converges("runtime: {ensure: any, enable: false}", "both: {ensure: any, enable: false}",
		"kept: {enable: false, steady: 0}", // systemctl disable removes the link to its file, too
		"nick: {ensure: any, enable: false}", "script: {ensure: any, enable: false}",
		"static: {ensure: any, enable: false}", "srv-generated.mount: {ensure: any, enable: false}", "also: {ensure: any, enable: false}")
	h.sh("systemctl enable -q script 2>/dev/null")
	stop := h.logCalls()
	h.converges("script: {ensure: any, enable: false}")
	stop()
	if calls := h.sh("grep -c disable /root/calls; rm /root/calls"); calls != "1" {
		h.t.Errorf("a SysV script was disabled %s times", calls)
	}
	states := h.sh("systemctl is-enabled both kept behind || true; systemctl is-enabled script 2>/dev/null || true")
	if states != "disabled\nlinked\ndisabled\ndisabled" {
		h.t.Errorf("states\n%s", states)
	}
	h.expect("kept", "ActiveState", "active")
}

func (h *host) testMask() {
	h.sh("systemctl start maskable hidden; systemctl mask --runtime -q hidden")
	if out, _ := h.settle("plan", "hidden: {masked: false, steady: 0, enable: true}"); !strings.Contains(out, "+ not masked") || !strings.Contains(out, "+ enabled") {
		h.t.Errorf("plan says:\n%s", out)
	}
	h.fails("hidden.service is masked: set masked: false", "hidden: {}")
	h.converges("maskable: {masked: true, ensure: stopped}", // s3: in one run
		"hidden: {masked: false, steady: 0, enable: true}", "nick: {masked: true, ensure: stopped}")
	h.expect("maskable", "LoadState", "masked")
	h.expect("maskable", "ActiveState", "inactive")
	h.expect("behind", "LoadState", "masked") // to mask the alias alone would not keep it from starting
	h.expect("hidden", "UnitFileState", "enabled")
	h.converges("maskable: {ensure: stopped}") // s2
	h.converges("maskable: {masked: false, steady: 0}", "nick: {masked: false, ensure: any}")
	h.expect("behind", "LoadState", "loaded")
	h.fails("which mask would have to replace", "static: {masked: true, ensure: stopped}")
	h.converges("app@z: {masked: true, ensure: stopped}")
	h.expect("app@z", "LoadState", "masked")
}

func (h *host) testRefusals() {
	h.fails("once.service is a oneshot without RemainAfterExit", "once: {}")
	h.fails("there is no unit nosuch.service", "nosuch: {}")
	h.fails("there is no unit slepeer.service; did you mean sleeper.service?", "slepeer: {}")
	h.sh("systemd-run -q --unit=transient sleep 1000")
	h.fails(`transient.service cannot be enabled: its unit file is "transient"`, "transient: {enable: true}")
	h.fails("nick.service is another name of behind.service, which service#behind declares", "nick: {}", "behind: {ensure: stopped}")
	h.fails("second-nick.service is another name of behind.service, which service#nick declares", "nick: {ensure: any}", "second-nick: {ensure: any, require: service#nick}")
	h.fails("openrc is not installed here", "sleeper: {provider: openrc}")
	if out, _ := h.settle("plan --no-guards", "sleeper: {}"); !strings.Contains(out, "service not read") {
		h.t.Errorf("plan says:\n%s", out)
	}
}

// The long steady times end with the failure, which a busy machine may delay.
func (h *host) testFailures() { // s13
	h.fails("dying: no config", "crash: {steady: 2m}")
	h.fails("start: failed (exit-code, status 3)", "crash: {steady: 2m}") // also after it has failed before
	if out := h.fails("no module", "verbose: {steady: 2m}"); strings.Contains(out, "frame 1.") {
		h.t.Errorf("the output is not the end of the log:\n%s", out)
	}
	h.fails("start: a condition of the unit is not met: ConditionPathExists=/nowhere", "unmet: {}")
	out := h.fails("start: broken.service, which it needs, failed", "needs: {}")
	if !strings.Contains(out, "output   no disk\n") {
		h.t.Errorf("the output is not that of the unit that failed:\n%s", out)
	}
	h.fails(": timed out after 2s", "slow: {timeout: 2s}")
	if out, code := h.settle("apply", "loop: {steady: 2m}"); code != 1 {
		h.t.Errorf("exit %d for a unit that is restarted again and again:\n%s", code, out)
	}
	h.converges("loop: {ensure: stopped}")
}

// testFlapping has a unit that runs for three seconds at a time, and looks while it is up.
func (h *host) testFlapping() {
	h.sh("systemctl start flaps")
	const up = `for i in $(seq 600); do
  systemctl show --value -p ActiveState,NRestarts flaps | tr -d "\n" | grep -qx "[1-9][0-9]*active" && exit; sleep 0.1
done; exit 1`
	h.sh(up)
	if out, code := h.settle("plan", "flaps: {}"); code != 0 || !strings.Contains(out, "may run") && !strings.Contains(out, "would ") {
		h.t.Errorf("plan exits %d:\n%s", code, out)
	}
	h.sh(up)
	if out, code := h.settle("apply", "flaps: {steady: 2m}"); code != 1 {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
	h.converges("flaps: {ensure: stopped}")
}

// testSlowJournal stops the journal while a unit fails. It then reads who wrote a line only
// when that process has ended.
func (h *host) testSlowJournal() {
	h.sh(`systemctl reset-failed
pid=$(systemctl show --value -p MainPID systemd-journald); kill -STOP $pid
(for i in $(seq 600); do systemctl is-failed -q crash && break; sleep 0.1; done; kill -CONT $pid) >/dev/null 2>&1 &`)
	if out, code := h.settle("apply", "crash: {steady: 2m}"); code != 1 || !strings.Contains(out, "output   dying: no config\n") {
		h.t.Errorf("exit %d, or the output is that of systemctl status:\n%s", code, out)
	}
}

func (h *host) testStartLimit() {
	h.sh("for i in 1 2 3; do systemctl restart limited || true; done")
	h.expect("limited", "ActiveState", "failed")
	h.converges("limited: {steady: 0}")
	for _, content := range []string{"1", "2", "3"} {
		if out, code := h.manifest("apply", withFile("/root/limited", content, "limited: {steady: 0, subscribe: file#/root/limited}")); code != 0 {
			h.t.Fatalf("exit %d:\n%s", code, out)
		}
	}
}
