//go:build linux

package pkg_test

import (
	"fmt"
	"slices"
	"strings"
)

func (h *host) testChoice() {
	h.Shell(h.t, reset+debTools+`build phased 1.0 '' '' ''; build phased 1.1 'Phased-Update-Percentage: 0\n' '' ''; publish
repo=/srv/backports; build app 2.0 'Depends: lib (>= 2)\n' '' ''; build lib 2.0 '' '' ''; publish 'Suite: backports\nNotAutomatic: yes'
echo 'deb [trusted=yes] copy:/srv/backports ./' >/etc/apt/sources.list.d/backports.list
printf 'Package: tool\nPin: version 1.1-1\nPin-Priority: -1\n' >/etc/apt/preferences.d/pin
echo 'APT::Get::Never-Include-Phased-Updates "true"; APT::Machine-ID "0123456789abcdef0123456789abcdef";' >/etc/apt/apt.conf.d/phase
apt-get -q update; apt-get -qy install phased=1.0 app; apt-mark hold mta`)
	h.fails("mta is held although it is not installed", "mta: {}")
	h.converges(`tool: {ensure: "1.*"}`, "phased: {ensure: latest}", "app/backports: {}", "mta: {hold: false}")
	for name, want := range map[string]string{"tool": "1.0-1 ii", "phased": "1.0 ii", "app": "2.0 ii", "lib": "2.0 ii", "mta": "1.0 ii"} {
		h.expect(name, want)
	}
	h.Shell(h.t, debTools+`repo=/srv/backports; build app 2.1 '' '' ''; publish 'Suite: backports\nNotAutomatic: yes'; apt-get -q update`)
	h.exits(0, "1 changed", "apply", `phased: {ensure: "1.1"}`, "app/backports: {}")
	h.expect("app", "2.0 ii") // present does not follow the suite
	h.fails("apt knows no package tool/backports", "tool/backports: {update: never}")
	h.Shell(h.t, "dpkg --purge phased; cd /etc/apt; rm sources.list.d/backports.list preferences.d/pin apt.conf.d/phase")
}

// testNewPin plans before the pin exists, when apt would choose another version.
func (h *host) testNewPin() {
	h.Shell(h.t, reset)
	resources := []string{
		"tool: {require: file#pin}\n  - file:",
		`pin: {path: /etc/apt/preferences.d/tool, content: "Package: tool\nPin: version 1.0-1\nPin-Priority: 900\n"}`,
	}
	h.exits(0, "the pins change first", "plan --out /root/plan.json", resources...)
	h.exits(0, "2 changed", "apply --plan /root/plan.json", resources...)
	h.expect("tool", "1.0-1 ii")
	h.Shell(h.t, "rm /etc/apt/preferences.d/tool")
}

func (h *host) testMark() {
	h.Shell(h.t, reset+"apt-get -qy install app")
	resource := "lib: {}\n  - exec:\n      - restart: {command: 'true', refreshonly: true, subscribe: package#lib}"
	h.exits(2, "+ manual lib\n1 to change, 1 unchanged", "plan --detailed-exitcode", resource)
	h.exits(2, "1 changed, 1 unchanged", "apply --detailed-exitcode", resource)
	h.Shell(h.t, "apt-mark showmanual | grep -x lib")
	h.exits(0, "2 unchanged", "plan --out /root/plan.json", resource) // and no refresh is owed
	h.Shell(h.t, "apt-mark auto lib")                                 // as a plan of a release that knew no marks finds it
	h.exits(0, "0 changed", "apply --plan /root/plan.json", resource)
}

func (h *host) testJointMark() {
	const automatic = "apt-mark auto app lib mta tool"
	h.Shell(h.t, reset+"apt-get -qy install app mta tool; "+automatic)
	resources := []string{"app: {}", "dpkg: {}", "more: {package: [lib, tool]}", "mta: {ensure: latest, recommends: false}"}
	path := "/share/settle.yaml"
	h.exits(0, "3 to change, 1 unchanged", "plan --out /root/plan.json", resources...)
	planned := h.outcomes("plan", path)
	for _, command := range []string{"apply --plan /root/plan.json", "apply --parallel 4"} {
		h.counts("1", "apt-mark", func() {
			if got := h.outcomes(command, path); !slices.Equal(got, planned) {
				h.t.Errorf("%s has %q, the plan %q", command, got, planned)
			}
		})
		h.Shell(h.t, `test -z "$(apt-mark showauto)"; `+automatic)
	}
	// A resource that is not selected, or whose guard says no, keeps its mark.
	h.exits(0, "2 changed", "apply --only app --only mta --only lib", "app: {}", "tool: {}", "mta: {}", "lib: {onlyif: 'false'}")
	h.Shell(h.t, `test "$(apt-mark showauto | xargs)" = 'lib tool'`)
}

func (h *host) testSource() {
	h.Shell(h.t, reset+debTools+`repo=/share/www; for v in 1 2; do build agent $v 'Depends: lib\n' 'test "$ACCEPT_EULA" = Y' ''; done`)
	const accept = `, environment: {ACCEPT_EULA: "Y"}}`
	local := "monitoring: {source: www/agent_2_all.deb" + accept
	h.exits(0, "+ lib 1.0", "plan", local)
	h.converges(local)
	h.expect("agent", "2 ii")
	h.fails("holds the package agent, not other", "other: {package: other, source: www/agent_2_all.deb}")
	h.fails("read /share/settle.deb: no such file", "none: {source: settle.deb}")
	h.exits(0, "0 changed", "apply", "monitoring: {source: www/agent_1_all.deb, downgrade: false}")

	web := h.serve()
	sum, _, _ := strings.Cut(h.Shell(h.t, "sha256sum /share/www/agent_1_all.deb"), " ")
	remote := func(sum string) string {
		return fmt.Sprintf("monitoring: {source: %s/agent_1_all.deb, checksum: 'sha256:%s'", web.URL, sum) + accept
	}
	h.exits(0, "apply downloads", "plan", remote(sum))
	h.fails("nothing was changed", remote(strings.Repeat("a", 64)))
	h.converges(remote(sum))
	h.expect("agent", "1 ii")
	if n := web.count("/agent_1_all.deb"); n != 2 {
		h.t.Errorf("%d downloads, want one for each checksum", n)
	}
	h.Shell(h.t, "dpkg --purge agent; test -z \"$(find /var/tmp -maxdepth 1 -name 'settle-package-*')\"")
}

// testChoice has many cases in one manifest, because each start of dnf is slow.
func (h rpms) testChoice() {
	h.Shell(h.t, rpmTools+`rpms=/srv/own
for v in 1 2 3 4; do { sub kernel 5.$v 'Provides: installonlypkg(kernel)\n' '' | sed 's/^%config.*/%exclude \/etc\/kernel.conf/'; sub banned 1.$v '' ''; } | build 1$v; done
{ sub preferred 1.0 '' ''; sub vim-enhanced 9 'Provides: vim\n' ''; sub web 1.20 '' '' | sed 's/^Release: 1/Release: 14.el9_2.1/'; } | build 15
for name in rpm multi; do printf 'Name: %s\nVersion: 1\nRelease: 1\nSummary: t\nLicense: MIT\n%%description\nt\n%%files\n' $name >$name.spec; done
sed 's/^Version: 1/Version: 2/' multi.spec >foreign.spec
rpmbuild -bb --quiet --define "_rpmdir $rpms" rpm.spec multi.spec; rpmbuild -bb --quiet --target s390x --define "_rpmdir $rpms" foreign.spec
rpms=/srv/other; sub preferred 2.0 '' '' | build 16
for id in own other; do createrepo_c -q --no-database /srv/$id; printf '[%s]\nbaseurl=file:///srv/%s\ngpgcheck=0\n' $id $id >/etc/yum.repos.d/$id.repo; done
echo priority=10 >>/etc/yum.repos.d/own.repo; echo debuglevel=0 >>/etc/dnf/dnf.conf
rpm -i /srv/own/*/rpm-1-* /srv/own/noarch/kernel-5.[123]-*; rpm -i --ignorearch /srv/own/s390x/*
dnf -q versionlock exclude banned-1.4`)
	h.applies("preferred: {}", "kernel: {ensure: latest}", "banned: {}", "web: {ensure: 1.20-14.el9_2.1}")
	h.expect("preferred banned web", "1.0-1 1.3-1 1.20-14.el9_2.1")
	h.expect("kernel-5.1", "")
	h.expect("kernel-5.2 kernel-5.4", "5.2-1 5.4-1")
	h.Shell(h.t, "unset HOME; rpm -e multi")
	h.exits(1, "vim is a virtual package: name one of vim-enhanced", "apply", "multi: {}", "vim: {}")
	h.expect("multi", "1-1")
	h.Shell(h.t, "unset HOME; rpm -i --ignorearch /srv/own/s390x/*")
	h.applies("multi: {ensure: absent}", "multi.s390x: {}")
	h.expect("multi", "2-1")
	h.Shell(h.t, "cd /etc/yum.repos.d; rm own.repo other.repo")
}

func (h rpms) testSourceAndMark() {
	h.Shell(h.t, "unset HOME; for p in app rival lib; do rpm -e $p || true; done")
	file := "any: {source: /srv/rpms/noarch/app-1.0-1.noarch.rpm}"
	h.converges(file)
	h.expect("app lib", "1.0-1 1.0-1")
	if out := h.converges(file, "lib: {}"); !strings.Contains(out, "marked as manually installed") {
		h.t.Errorf("apply says:\n%s", out)
	}
	h.counts("0", "dnf", func() { h.applies("lib: {}") })
	h.Shell(h.t, "unset HOME; dnf -q -C repoquery --installed --qf '%{reason}' lib | grep -i user")
}
