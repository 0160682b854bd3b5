//go:build linux

package service_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// units makes one unit of every kind that matters.
const units = `
unit() { cat >"$1"; }
sleeps='[Service]\nExecStart=/bin/sleep 1000\n'
wanted='[Install]\nWantedBy=multi-user.target\n'
cd /etc/systemd/system
for u in sleeper second app@; do printf "$sleeps$wanted" >$u.service; done
printf "$sleeps" >static.service
printf "$sleeps[Install]\nAlias=other.service\n" >aliased.service
printf "$sleeps[Install]\nAlso=also.socket\n" >also.service
unit also.socket <<'U'
[Socket]
ListenStream=/run/also.sock
[Install]
WantedBy=sockets.target
U
unit once.service <<'U'
[Service]
Type=oneshot
ExecStart=/bin/true
U
unit stay.service <<'U'
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/true
U
unit crash.service <<'U'
[Service]
ExecStart=/bin/sh -c 'echo dying: no config; sleep 0.2; exit 3'
U
unit verbose.service <<'U'
[Service]
ExecStart=/bin/sh -c 'seq -f "frame %%g." 3000; echo no module; sleep 0.2; exit 3'
U
unit broken.service <<'U'
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'echo no disk; exit 3'
U
unit needs.service <<'U'
[Unit]
Requires=broken.service
After=broken.service
[Service]
ExecStart=/bin/sleep 1000
U
unit unmet.service <<'U'
[Unit]
ConditionPathExists=/nowhere
[Service]
ExecStart=/bin/sleep 1000
U
unit slow.service <<'U'
[Service]
Type=notify
ExecStart=/bin/sleep 1000
U
unit loop.service <<'U'
[Service]
ExecStart=/bin/sh -c 'exit 4'
Restart=always
RestartSec=0.1
StartLimitIntervalSec=0
U
unit flaps.service <<'U'
[Unit]
StartLimitIntervalSec=0
[Service]
ExecStart=/bin/sleep 3
Restart=always
RestartSec=0.1
U
unit limited.service <<'U'
[Unit]
StartLimitBurst=2
StartLimitIntervalSec=1000
[Service]
ExecStart=/bin/sleep 1000
U
cd /usr/lib/systemd/system
for u in runtime both gone maskable hidden behind change; do printf "$sleeps$wanted" >$u.service; done
for u in nick second-nick; do ln -s behind.service $u.service; done
printf "$sleeps[Install]\nAlias=self.service\n" >self.service
for u in linked kept; do printf "$sleeps$wanted" >/opt/$u.service; done
unit reloads.service <<'U'
[Service]
ExecStart=/bin/sleep 1000
ExecReload=/bin/sh -c 'echo reloaded >> /root/reloads'
U
unit /etc/init.d/script <<'U'
#!/bin/sh
### BEGIN INIT INFO
# Provides: script
# Required-Start:
# Required-Stop:
# Default-Start: 2 3 4 5
# Default-Stop: 0 1 6
### END INIT INFO
U
chmod 755 /etc/init.d/script
mkdir -p /srv/generated
echo 'tmpfs /srv/generated tmpfs noauto 0 0' >>/etc/fstab
unit /etc/systemd/system/elder.service <<'U'
[Service]
ExecStart=/bin/sleep 1000
ExecReload=/bin/grep -q good /root/elder
U
unit /etc/systemd/system/group@.service <<'U'
[Unit]
Wants=member@%i.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/true
ExecReload=/bin/true
U
unit /etc/systemd/system/member@.service <<'U'
[Unit]
PartOf=group@%i.service
ReloadPropagatedFrom=group@%i.service
Before=group@%i.service
[Service]
ExecStartPre=/bin/sh -c '! grep -s wrong /root/member.%i'
ExecStart=/bin/sleep 1000
ExecReload=/bin/sh -c 'while grep -s wrong /root/member.%i && kill -9 $MAINPID; do sleep 0.01; done'
[Install]
WantedBy=multi-user.target
U
systemctl daemon-reload
systemctl start elder group@restart group@reload group@pair group@down group@both group@enabled group@waiting group@paused
`

// host is a machine with settle and the units in it.
type host struct {
	*machine.Machine
	t    testing.TB
	root string // settle runs with this root, "" for the machine's own
}

func start(t testing.TB) *host {
	m := machine.StartWithSettle(t)
	m.Shell(t, units)
	return &host{Machine: m, t: t}
}

// settle runs settle with a manifest that declares services, one a line.
func (h *host) settle(command string, services ...string) (output string, code int) {
	h.t.Helper()
	return h.manifest(command, "name: services\nresources:\n  - service:\n      - "+strings.Join(services, "\n      - ")+"\n")
}

func (h *host) manifest(command, text string) (output string, code int) {
	h.t.Helper()
	path := h.Write(h.t, "settle.yaml", text)
	argv := append([]string{"/share/settle"}, strings.Fields(command)...)
	if h.root != "" {
		argv = append([]string{"chroot", h.root}, argv...)
	}
	return h.Run(h.t, append(argv, "--state-dir", "/root/state", path)...)
}

// converges applies services, and checks that a second apply changes nothing.
func (h *host) converges(services ...string) (output string) {
	h.t.Helper()
	output, code := h.settle("apply", services...)
	if code != 0 {
		h.t.Fatalf("apply exits %d:\n%s", code, output)
	}
	if out, code := h.settle("apply --detailed-exitcode", services...); code != 0 {
		h.t.Errorf("the second apply exits %d:\n%s", code, out)
	}
	return output
}

// sh runs a script in the machine, with the root that settle has.
func (h *host) sh(script string) string {
	h.t.Helper()
	if h.root != "" {
		script = "chroot " + h.root + " /bin/sh -euc '" + script + "'"
	}
	return strings.TrimSpace(h.Shell(h.t, script))
}

// await waits until a command succeeds. It holds no quotes.
func (h *host) await(command string) {
	h.t.Helper()
	h.Shell(h.t, "timeout 60 sh -c 'until "+command+"; do sleep 0.01; done'")
}

// kill kills a process, and waits until it is gone.
func (h *host) kill(pid string) {
	h.t.Helper()
	h.sh("kill -9 " + pid)
	h.await("test ! -e /proc/" + pid)
}

// expect compares properties of a unit, written as systemctl show prints them.
func (h *host) expect(unit, property, want string) {
	h.t.Helper()
	if got := h.sh("systemctl show --value -p " + property + " -- " + unit); got != want {
		h.t.Errorf("%s of %s is %q, want %q", property, unit, got, want)
	}
}

func (h *host) fails(want string, services ...string) (output string) {
	h.t.Helper()
	output, code := h.settle("apply", services...)
	if code != 1 || !strings.Contains(output, want) {
		h.t.Errorf("exit %d without %q:\n%s", code, want, output)
	}
	return output
}

// subtest is one of several that share a machine and run in order.
type subtest struct {
	name string
	test func(h *host)
}

func run(t *testing.T, subtests []subtest) {
	t.Parallel() // one machine waits while the other one computes
	h := start(t)
	for _, sub := range subtests {
		t.Run(sub.name, func(t *testing.T) {
			h.t, h.root = t, ""
			sub.test(h)
		})
	}
}

// Most subtests have units of their own.
func TestServices(t *testing.T) {
	run(t, []subtest{
		{"units run and start at boot", (*host).testUnits},
		{"states of unit files, enabled", (*host).testEnable},
		{"states of unit files, disabled", (*host).testDisable},
		{"masks", (*host).testMask},
		{"a unit that cannot run as declared says why", (*host).testRefusals},
		{"drop-ins are loaded before anything is judged", (*host).testDropIn},
		{"enabling does not swallow the restart", (*host).testEnableAndRestart},
		{"changed Install sections are enabled again", (*host).testChangedInstallSections},
		{"links that people made stay", (*host).testForeignLinks},
		{"Also is undone, unless that unit is declared", (*host).testAlso},
		{"unit files are loaded without a service", (*host).testUnlisted},
		{"the next run makes up for a reload that a kill prevented", (*host).testKilledBeforeReload},
		{"a need to reload that all units have is no change", (*host).testGlobalNeedReload},
		{"prune undoes only what settle did", (*host).testPrune},
		{"a reload of a unit that cannot reload stays owed", (*host).testReloadStaysOwed},
		{"a refresh is restart, reload, or a start", (*host).testRefresh},
		{"guards decide about a refresh", (*host).testGuardedRefresh},
		{"restart_on restarts a service that is otherwise reloaded", (*host).testRestartOn},
		{"a plan names only what can install or start a unit", (*host).testCauses},
		{"a plan knows what runs before", (*host).testPlan},
		{"files are loaded once for services that act one after another", (*host).testOneReload},
		{"one query answers for all services", (*host).testOneQuery},
		{"random changes converge", (*host).testRandomChanges},
	})
}

func TestServicesThatFailAndOtherManagers(t *testing.T) {
	run(t, []subtest{
		{"a unit that does not stay up fails with its own words", (*host).testFailures},
		{"a unit that systemd restarts is never called stable", (*host).testFlapping},
		{"a slow journal does not hide the words of a failure", (*host).testSlowJournal},
		{"systemd's limit of starts does not stop a declared start", (*host).testStartLimit},
		{"a refresh waits for the start that a killed run began", (*host).testKilledStart},
		{"an undo puts units back", (*host).testUndo},
		{"an apply starts a stopped service during a hold", (*host).testStartDuringHold},
		{"a socket that would start a service is named", (*host).testSockets},
		{"a changed socket comes up while its service runs", (*host).testChangedSocket},
		{"a new init script is found", (*host).testNewInitScript},
		{"a socket does not start a service by the alias that disable has removed", (*host).testAliasBehindSocket},
		{"a oneshot stands for its parts", (*host).testParts},
		{"a departing daemon, and a refresh that a guard holds", (*host).testDeparture},
		{"a pair opens only for a service with work", (*host).testInsidePair},
		{"nginx", (*host).testNginx},
		{"a reboot waits for a failed refresh", (*host).testRebootAfterFailedRefresh},
		{"systemd does not run", (*host).testOffline},
		{"openrc", (*host).testOpenRC},
	})
}

func (h *host) testKilledStart() {
	const manifest = `name: killed-start
resources:
  - service:
      - gated: {tags: gated, steady: 0}
  - exec:
      - announce: {command: "true", refreshonly: true, subscribe: service#gated}
`
	h.sh(`mkfifo /run/gate
printf '[Service]\nExecStartPre=/bin/cat /run/gate\nExecStart=/bin/sleep 1000\n' >/etc/systemd/system/gated.service
/share/settle apply --state-dir /root/state ` + h.Write(h.t, "settle.yaml", manifest) + ` >/dev/null 2>&1 &
timeout 60 sh -c 'until pid=$(pgrep -f "^systemctl.* start .*gated") && grep -q "pid.:$pid," /root/state/killed-start/journal; do sleep 0.01; done'
kill -9 $!
wait`)
	if out, code := h.manifest("apply --skip-tags gated", manifest); code != 1 || !strings.Contains(out, "still runs service#gated") {
		h.t.Errorf("exit %d while the unit starts:\n%s", code, out)
	}
	h.sh("timeout 60 sh -c 'echo >/run/gate'; timeout 60 sh -c 'while pgrep -x systemctl; do sleep 0.01; done'")
	if out, code := h.manifest("apply", manifest); code != 0 || !strings.Contains(out, "exec#announce") {
		h.t.Errorf("exit %d, or no refresh:\n%s", code, out)
	}
}

// withFile is a manifest in which a service subscribes to a file.
func withFile(path, content, service string) string {
	return fmt.Sprintf(`name: file-and-service
resources:
  - file:
      - %s:
          content: |
            %s
  - service:
      - %s
`, path, strings.ReplaceAll(content, "\n", "\n            "), service)
}
