//go:build linux

package service_test

import "strings"

// testForeignLinks has a unit that only systemctl add-wants starts at boot, and a hidden file among its drop-ins.
//
// No link is removed from a unit that settle sees for the first time, and no unit loses its last place in the boot.
func (h *host) testForeignLinks() {
	h.sh(`cd /etc/systemd/system; printf '[Service]\nExecStart=/bin/sleep 1000\n' >wanted.service; systemctl -q add-wants multi-user.target wanted.service
systemctl start wanted; mkdir wanted.service.d; printf '[Service]\nNice=1\n' | tee wanted.service.d/.old.conf >wanted.service.d/nice.conf`)
	if out, code := h.settle("apply --detailed-exitcode", "wanted: {enable: true}"); code != 0 {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
	h.sh("test -L /etc/systemd/system/multi-user.target.wants/wanted.service")
}

// testAlso has a unit whose [Install] section only names its socket.
func (h *host) testAlso() {
	const link = " -L /etc/systemd/system/sockets.target.wants/also.socket"
	h.converges("also: {ensure: any, enable: false}", "also.socket: {ensure: any, enable: true}")
	h.sh("test" + link)
	h.converges("also: {ensure: any, enable: false}")
	h.sh("test !" + link)

	// A unit that is enabled itself, as cups is. Here the socket also names the service.
	h.sh(`cd /usr/lib/systemd/system; echo WantedBy=multi-user.target >>also.service; echo Also=also.service >>also.socket
		systemctl daemon-reload; systemctl -q enable also`)
	h.converges("also.socket: {ensure: any, enable: true}", "also: {ensure: any, enable: false}")
	h.sh("test" + link + " -a ! -L /etc/systemd/system/multi-user.target.wants/also.service; systemctl -q disable also")
}

// testUnlisted changes units that no service declares.
func (h *host) testUnlisted() {
	h.sh(`printf '[Service]\nExecStart=/bin/sleep 1000\n' >/usr/lib/systemd/system/unlisted.service; systemctl start unlisted
mkdir -p /root/units/unlisted.service.d; printf '[Service]\nRestart=on-abort\n' >/root/units/unlisted.service.d/a.conf
tar -cf /root/units.tar -C /root units
cp /usr/lib/systemd/system/unlisted.service /opt/elsewhere.service; systemctl -q link /opt/elsewhere.service; systemctl start elsewhere`)
	h.manifest("apply", `- file: [/opt/elsewhere.service: {content: "[Service]\nExecStart=/bin/true\nNice=3\n"}]`)
	h.expect("elsewhere", "Nice", "3")
	const dropIn = "- file: [/etc/systemd/system/unlisted.service.d/b.conf: "
	for _, step := range [][2]string{
		{dropIn + `{parents: true, content: "[Service]\nRestart=always\n"}]`, "always"},
		{dropIn + "{ensure: absent}]", "no"},
		{`- archive: [units: {url: "file:///root/units.tar", extract_parent: /etc/systemd/system, strip: 1}]`, "on-abort"},
	} {
		if out, code := h.manifest("apply", step[0]+"\n"); code != 0 {
			h.t.Errorf("exit %d:\n%s", code, out)
		}
		h.expect("unlisted", "Restart", step[1])
	}
}

// testKilledBeforeReload has a systemctl that kills settle in place of a reload. Both versions of the unit set Nice:
// without it, a unit has the nice value of systemd, which inherits that of the test.
func (h *host) testKilledBeforeReload() {
	h.sh(`printf '[Service]\nExecStart=/bin/sleep 1000\nNice=2\n' >/etc/systemd/system/owed.service; systemctl start owed
mv /bin/systemctl /bin/systemctl.real; printf '#!/bin/sh\nkill -9 $PPID\n' >/bin/systemctl; chmod +x /bin/systemctl`)
	const text = `- file: [/etc/systemd/system/owed.service: {content: "[Service]\nExecStart=/bin/sleep 1000\nNice=4\n"}]`
	h.manifest("apply", text)
	h.sh("mv /bin/systemctl.real /bin/systemctl; grep -q Nice=4 /etc/systemd/system/owed.service")
	for _, step := range []struct{ command, says, nice string }{
		{"plan --strict", "apply runs systemctl daemon-reload", "2"}, {"apply", "systemd has now loaded", "4"},
	} {
		if out, code := h.manifest(step.command, text); code != 0 || !strings.Contains(out, step.says) {
			h.t.Errorf("%s exits %d:\n%s", step.command, code, out)
		}
		h.expect("owed", "Nice", step.nice)
	}
	if out, _ := h.manifest("plan", text); strings.Contains(out, "daemon-reload") {
		h.t.Errorf("the reload is still owed:\n%s", out)
	}
}

// testGlobalNeedReload has a systemctl that says of every unit that it needs a reload, as systemd 255
// does after any unit was enabled without one. A person has removed one of the unit's two links.
func (h *host) testGlobalNeedReload() {
	h.sh(`cd /etc/systemd/system; printf '[Service]\nExecStart=/bin/sleep 1000\n[Install]\nWantedBy=a.target b.target\n' >twice.service
systemctl enable -q twice; rm a.target.wants/twice.service; systemctl daemon-reload
mv /bin/systemctl /bin/systemctl.real
printf '#!/bin/sh\n/bin/systemctl.real "$@" | sed s/NeedDaemonReload=no/NeedDaemonReload=yes/\n' >/bin/systemctl; chmod +x /bin/systemctl`)
	defer func() { h.sh("mv /bin/systemctl.real /bin/systemctl") }()
	for _, isTouched := range []bool{false, true} {
		out, _ := h.settle("plan", "twice: {ensure: any, enable: true}")
		if strings.Contains(out, "nothing to do") == isTouched {
			h.t.Errorf("plan says:\n%s", out)
		}
		h.sh("touch /etc/systemd/system/twice.service")
	}
}

// testPrune removes from a manifest a unit that settle made, and one that ran before. A third stays
// under its alias.
func (h *host) testPrune() {
	h.sh(`cd /usr/lib/systemd/system
for u in earlier renamed; do printf '[Service]\nExecStart=/bin/sleep 1000\n[Install]\nWantedBy=multi-user.target\n' >$u.service; done
ln -s renamed.service new-name.service; systemctl daemon-reload; systemctl enable -q --now earlier`)
	const head = "name: pruned\nprune: true\nresources:\n"
	const first = head + `  - file:
      - /etc/systemd/system/made.service: {content: "[Service]\nExecStart=/bin/sleep 1000\n[Install]\nWantedBy=multi-user.target\n"}
  - service: [made: {enable: true, steady: 0}, earlier: {enable: true}, renamed: {steady: 0}]
`
	const second = head + "  - service: [new-name: {}]\n"
	for _, drift := range []string{"true", "systemctl disable -q --now earlier"} { // a repair creates nothing
		h.sh(drift)
		if out, code := h.manifest("apply", first); code != 0 {
			h.t.Fatalf("exit %d:\n%s", code, out)
		}
	}
	if out, _ := h.manifest("plan", second); !strings.Contains(out, "1 to disable") {
		h.t.Errorf("the plan does not count the unit that it disables:\n%s", out)
	}
	before := h.invocation("renamed")
	out, code := h.manifest("apply", second)
	if code != 0 || !strings.Contains(out, " disabled ") || h.invocation("renamed") != before {
		h.t.Errorf("exit %d, or a declared unit was stopped:\n%s", code, out)
	}
	h.expect("made", "ActiveState", "inactive")
	h.expect("made", "LoadState", "not-found")
	h.expect("earlier", "ActiveState", "active")
	h.sh("cd /etc/systemd/system/multi-user.target.wants; test ! -L made.service; test -L earlier.service")
	if out, code := h.manifest("plan --detailed-exitcode", second); code != 0 {
		h.t.Errorf("the next plan exits %d:\n%s", code, out)
	}
}

// testSupervised has services under supervise-daemon, in the root of testOpenRC.
//
// A service whose program has ended does not run. OpenRC cannot stop a program whose supervisor is gone, so the failure names the process.
func (h *host) testSupervised() {
	h.sh(`cd /etc/init.d
printf "#!/sbin/openrc-run\nsupervisor=supervise-daemon\ncommand=/bin/false\nrespawn_delay=20\n" >loop
printf "#!/sbin/openrc-run\nsupervisor=supervise-daemon\ncommand=/bin/sleep\ncommand_args=1000\n" >kept
chmod 755 loop kept`)
	for range 2 {
		h.fails("its program has ended, and supervise-daemon is about to restart it", "loop: {steady: 30s}")
	}
	h.converges("loop: {ensure: stopped}", "kept: {}")
	child := h.sh("cat /run/openrc/options/kept/child_pid")
	h.kill(h.sh("cat /run/supervise-kept.pid"))
	h.fails("its program still runs as pid "+child, "kept: {}")
	h.fails("its program still runs as pid "+child, "kept: {ensure: stopped}")
	h.kill(child)
	h.converges("kept: {}")

	// A script that fails has the status 1, which does not mean that its program has ended.
	h.converges("able: {steady: 0}")
	h.sh("echo exit 1 >>/etc/init.d/able")
	h.fails("stop: ", "able: {ensure: stopped}")
}

func (h *host) testNewInitScript() {
	for _, c := range []struct{ unit, setup, resource string }{
		{"by-file", "true", `file: [/etc/init.d/by-file: {content: "#!/bin/sh\n", mode: "0755"}], `},
		{"by-mode", "echo '#!/bin/sh' >/etc/init.d/by-mode", `file: [/etc/init.d/by-mode: {content: "#!/bin/sh\n", mode: "0755"}], `},
		{"by-hand", "cp -p /etc/init.d/by-file /etc/init.d/by-hand", ""},
	} {
		h.sh(c.setup)
		for _, command := range []string{"plan", "apply"} {
			if out, code := h.manifest(command, "name: "+c.unit+"\nresources: ["+c.resource+"service: ["+c.unit+": {steady: 0}]]\n"); code != 0 {
				h.t.Errorf("%s of %s exits %d:\n%s", command, c.unit, code, out)
			}
		}
		h.expect(c.unit, "ActiveState", "active")
	}
}
