//go:build linux

package service_test

import (
	"flag"
	"math/rand/v2"
	"strings"
)

// testDropIn adds the first drop-in of a unit, which systemd does not notice by itself (s1).
func (h *host) testDropIn() {
	h.sh("systemctl start sleeper second")
	const dropIn = "/etc/systemd/system/sleeper.service.d/env.conf"
	text := withFile(dropIn, "[Service]\nEnvironment=COLOUR=green", "sleeper: {steady: 0, subscribe: file#"+dropIn+"}")
	text = strings.Replace(text, "  - service:", "  - file: ["+strings.TrimSuffix(dropIn, "/env.conf")+": {ensure: directory}]\n  - service:", 1)
	if out, code := h.manifest("apply", text); code != 0 {
		h.t.Fatalf("exit %d:\n%s", code, out)
	}
	h.await("grep -qx sleep /proc/$(systemctl show --value -p MainPID sleeper)/comm") // until then it is a copy of systemd
	environment := h.sh("tr '\\0' '\\n' </proc/$(systemctl show --value -p MainPID sleeper)/environ")
	if !strings.Contains(environment, "COLOUR=green") {
		h.t.Errorf("the process was started from the old definition:\n%s", environment)
	}
	// Here the loaded definition refuses what the new one allows.
	h.sh(`mkdir /etc/systemd/system/second.service.d; printf '[Service]\nExecReload=/bin/true\n' >/etc/systemd/system/second.service.d/reload.conf`)
	if out, code := h.manifest("apply", withFile("/root/second", "1", "second: {refresh: reload, subscribe: file#/root/second}")); code != 0 {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
}

func (h *host) invocation(unit string) string {
	h.t.Helper()
	return h.sh("systemctl show --value -p InvocationID " + unit)
}

func (h *host) testEnableAndRestart() { // s7
	h.sh("systemctl disable -q sleeper; systemctl start sleeper")
	before := h.invocation("sleeper")
	if out, code := h.manifest("apply", withFile("/root/enable", "new", "sleeper: {enable: true, steady: 0, subscribe: file#/root/enable}")); code != 0 || !strings.Contains(out, " restarted ") {
		h.t.Fatalf("exit %d:\n%s", code, out)
	}
	h.expect("sleeper", "UnitFileState", "enabled")
	if h.invocation("sleeper") == before {
		h.t.Error("the unit was enabled and not restarted")
	}
}

// testChangedInstallSections changes two units (s6). The service that acts first makes
// systemd load both files, and the other one must not be forgotten.
func (h *host) testChangedInstallSections() {
	services := []string{"sleeper: {enable: true, steady: 0}", "second: {enable: true, steady: 0}", "linked: {ensure: any, enable: true}"}
	h.converges(services...)
	before := h.invocation("sleeper")
	h.sh("sed -i s/multi-user.target/graphical.target/ /etc/systemd/system/sleeper.service /etc/systemd/system/second.service /opt/linked.service")
	h.converges(services...)
	h.sh("cd /etc/systemd/system/graphical.target.wants; test -L sleeper.service; test -L second.service; test -L linked.service; test ! -L ../multi-user.target.wants/second.service")
	if h.invocation("sleeper") != before {
		h.t.Error("the unit was restarted although it subscribes to nothing") // s14
	}
}

func (h *host) testReloadStaysOwed() { // s8
	h.sh("systemctl start static")
	const reload = "static: {refresh: reload, steady: 0, subscribe: file#/root/owed}"
	if out, code := h.manifest("apply", withFile("/root/owed", "1", reload)); code != 1 || !strings.Contains(out, "cannot reload: set refresh: reload_or_restart") {
		h.t.Fatalf("exit %d:\n%s", code, out)
	}
	before := h.invocation("static")
	repaired := strings.Replace(reload, "reload", "reload_or_restart", 1)
	if out, code := h.manifest("apply", withFile("/root/owed", "1", repaired)); code != 0 || !strings.Contains(out, "refresh owed") {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
	if h.invocation("static") == before {
		h.t.Error("the owed refresh did not restart the unit")
	}
}

func (h *host) testRefresh() { // s9
	const service = "reloads: {refresh: reload, steady: 0, subscribe: file#/root/refresh}"
	if out, code := h.manifest("apply", withFile("/root/refresh", "1", service)); code != 0 {
		h.t.Fatalf("exit %d:\n%s", code, out)
	}
	h.sh("test ! -e /root/reloads; systemctl is-active reloads") // it was started instead
	if out, code := h.manifest("plan", withFile("/root/refresh", "2", service)); code != 0 || !strings.Contains(out, "would reload") {
		h.t.Errorf("plan exits %d:\n%s", code, out)
	}
	if out, code := h.manifest("apply", withFile("/root/refresh", "2", service)); code != 0 || !strings.Contains(out, "2 changed") || !strings.Contains(out, " reloaded ") {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
	checks := strings.Replace(service, "{", "{on_refresh: check, ", 1)
	if out, code := h.manifest("apply", withFile("/root/refresh", "3", checks)); code != 0 || !strings.Contains(out, " reloaded ") {
		h.t.Errorf("on_refresh: check without a guard: exit %d:\n%s", code, out)
	}
	if out, code := h.manifest("apply --detailed-exitcode", withFile("/root/refresh", "3", service)); code != 0 {
		h.t.Errorf("a refresh that was checked is still owed: exit %d:\n%s", code, out)
	}
	h.sh("test $(wc -l </root/reloads) = 2")
}

// testPlan declares a unit whose file is made by the same manifest, below the service.
func (h *host) testPlan() {
	const text = `name: new
resources:
  - service:
      - new: {enable: true, steady: 0}
  - file:
      - /etc/systemd/system/new.service:
          content: |
            [Service]
            ExecStart=/bin/sleep 1000
            [Install]
            WantedBy=multi-user.target
`
	if out, code := h.manifest("plan", text); code != 0 || !strings.Contains(out, "once file#/etc/systemd/system/new.service has created new.service") {
		h.t.Errorf("plan exits %d:\n%s", code, out)
	}
	if out, code := h.manifest("apply", text); code != 0 || !strings.Contains(out, "2 changed") {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
	if out, code := h.manifest("apply --detailed-exitcode", text); code != 0 {
		h.t.Errorf("the second apply exits %d:\n%s", code, out)
	}
}

// logCalls has every call of systemctl write its verb to /root/calls, until the function
// that it returns is called.
func (h *host) logCalls() (stop func()) {
	h.sh(`mv /bin/systemctl /bin/systemctl.real
printf '#!/bin/sh\necho $1 >>/root/calls\nexec /bin/systemctl.real "$@"\n' >/bin/systemctl; chmod +x /bin/systemctl`)
	return func() { h.sh("mv /bin/systemctl.real /bin/systemctl") }
}

// testOneReload starts two services, changes a file, and starts a third one.
func (h *host) testOneReload() {
	h.sh("systemctl stop static stay sleeper; rm -f /root/calls")
	defer h.logCalls()()
	text := withFile("/root/reload", "1", "sleeper: {steady: 0, require: file#/root/reload}")
	text = strings.Replace(text, "  - file:", "  - service: [static: {steady: 0}, stay: {steady: 0}]\n  - file:", 1)
	if out, code := h.manifest("apply", text); code != 0 {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
	if calls := h.sh("grep -E 'reload|start' /root/calls"); calls != "daemon-reload\nstart\nstart\ndaemon-reload\nstart" {
		h.t.Errorf("systemctl was called for\n%s", calls)
	}
}

// testOneQuery counts processes: one tells the state of all units. A resource that acts makes no difference to the services after it.
// Undo is off, because its health check of the services has queries of its own.
func (h *host) testOneQuery() {
	services := "static: {steady: 0}\n      - stay: {steady: 0}\n      - sleeper: {enable: true, steady: 0}\n      - second: {enable: true, steady: 0}"
	h.converges(strings.Split(services, "\n      - ")...)
	defer h.logCalls()()
	for _, content := range []string{"1", "1", "2"} {
		h.sh("rm -f /root/calls")
		if out, code := h.manifest("apply", strings.Replace(withFile("/root/unrelated", content, services), "name: ", "undo: never\nname: own-", 1)); code != 0 {
			h.t.Errorf("exit %d:\n%s", code, out)
		}
		if queries := h.sh("cat /root/calls"); queries != "show" {
			h.t.Errorf("systemctl was called for\n%s", queries)
		}
	}
}

// rounds is how many random changes are made. testdata/README.md has the long form.
var rounds = flag.Int("rounds", 8, "random changes of a service that are made and repaired")

// changes are what people and programs do to a unit behind settle's back.
var changes = []string{
	"systemctl start change", "systemctl stop change", "systemctl enable -q change", "systemctl disable -q change",
	"systemctl enable -q --runtime change", "rm -f /etc/systemd/system/multi-user.target.wants/change.service",
	"systemctl mask -q change", "systemctl mask -q --runtime change", "systemctl unmask -q change",
	"systemctl kill -s KILL change && timeout 60 sh -c 'while systemctl -q is-active change; do sleep 0.01; done'",
	"echo '# edited' >>/usr/lib/systemd/system/change.service",
	"mkdir -p /etc/systemd/system/change.service.d; printf '[Unit]\\nDescription=%s\\n' $(date +%N) >/etc/systemd/system/change.service.d/$(date +%N).conf",
	"rm -rf /etc/systemd/system/change.service.d", "systemctl daemon-reload",
}

// wishes are declarations of the unit, each with a script that succeeds in its state.
var wishes = [][2]string{
	{"{masked: false, enable: true, steady: 0}", `test "$active $file" = "active enabled"`},
	{"{masked: false, enable: false, steady: 0}", `test "$active $file" = "active disabled"`},
	{"{masked: false, ensure: stopped, enable: true}", `test "$active" != active; test $file = enabled`},
	{"{masked: false, ensure: any, enable: false}", `test $file = disabled`},
	{"{masked: true, ensure: stopped}", `test "$active" != active; case $file in masked*) ;; *) false ;; esac`},
}

// testRandomChanges makes random changes. One apply has to end in the declared state, a
// second one has to change nothing, and what the first one changed was in the plan.
func (h *host) testRandomChanges() {
	random := rand.New(rand.NewPCG(uint64(*rounds), 0))
	for range *rounds {
		var script []string
		for range 1 + random.IntN(4) {
			script = append(script, changes[random.IntN(len(changes))])
		}
		h.sh("(" + strings.Join(script, "; ") + ") 2>/dev/null || true") // a masked unit does not start
		wish := wishes[random.IntN(len(wishes))]
		service := "change: " + wish[0]
		planned, _ := h.settle("plan", service)
		out, code := h.settle("apply", service)
		if code != 0 {
			h.t.Fatalf("after %q, %s exits %d:\n%s", script, service, code, out)
		}
		if strings.Contains(out, "1 changed") && strings.Contains(planned, "nothing to do") {
			h.t.Errorf("after %q the plan says stable, and apply changes:\n%s%s", script, planned, out)
		}
		if text, code := h.Run(h.t, "sh", "-exc", "active=$(systemctl is-active change || true); file=$(systemctl is-enabled change || true)\n"+wish[1]); code != 0 {
			h.t.Fatalf("after %q, %s was applied and does not hold:\n%s%s", script, service, text, out)
		}
		if out, code := h.settle("apply --detailed-exitcode", service); code != 0 {
			h.t.Fatalf("after %q, the second apply of %s exits %d:\n%s", script, service, code, out)
		}
	}
}
