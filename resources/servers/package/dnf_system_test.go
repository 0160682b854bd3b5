//go:build linux

package pkg_test

import (
	"strings"
	"testing"
)

// rpmRepository makes a repository of rpm packages like that of apt's tests, and
// gives the machine the rpm database that Fedora has. Most of dnf's time goes into loading
// itself, so it gets only the plugin that it needs, and rpm prepares what dnf is to change.
const rpmRepository = rpmTools + rpmPackages

// rpmTools are shell functions that make packages in $rpms.
const rpmTools = `
unset HOME; export LC_ALL=C.UTF-8
rpms=/srv/rpms; mkdir -p /root/build; cd /root/build
sub() { # name version headers postinstall: a package of the spec file
  printf '%%package -n %s\nSummary: t\nVersion: %s\nRelease: 1\n%b%%description -n %s\nt\n' $1 $2 "$3" $1
  if [ -n "$4" ]; then printf '%%post -n %s\n%s\n' $1 "$4"; fi
  printf '%%files -n %s\n%%config(noreplace) /etc/%s.conf\n' $1 $1
}
build() { # number: a spec file of what standard input declares; packages may have versions of their own
  { printf 'Name: all\nVersion: %s\nRelease: 1\nSummary: t\nLicense: MIT\nBuildArch: noarch\n%%description\nt\n%%install\nmkdir -p %%{buildroot}/etc\n' $1
    text=$(cat); for n in $(echo "$text" | sed -n 's/^%package -n //p'); do echo "echo setting $1 >%{buildroot}/etc/$n.conf"; done
    printf '%s\n' "$text"; } >$1.spec
  rpmbuild -bb --quiet --define "_rpmdir $rpms" --define '__os_install_post %nil' $1.spec
}
`

const rpmPackages = `
mkdir -p /etc/rpm /etc/yum.repos.d /etc/dnf/vars
echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros
rm -rf /var/lib/rpm/* /var/cache/dnf/* /var/lib/dnf/* /etc/yum.repos.d/* /etc/dnf/plugins/local.conf
if test -x /usr/bin/dnf5; then mkdir -p /etc/dnf/plugins; echo 9 >/etc/dnf/vars/releasever; printf '[main]\nplugins=0\n' >/etc/dnf/dnf.conf; fi
{ sub sh 1.0 'Provides: /bin/sh\n' ''; sub tool 1.0 '' ''; sub slow 1.0 '' ''; sub bad 1.0 '' 'echo I fail; exit 7'
  sub lib 1.0 '' ''; sub app 1.0 'Requires: lib\n' ''; sub rival 1.0 'Conflicts: app\n' ''; } | build 1
{ sub tool 1.1 '' ''; sub slow 1.1 '' 'test ! -p /run/slow || cat /run/slow || true'; } | build 2
sub tool 0.5 'Epoch: 2\n' '' | build 3
createrepo_c -q --no-database /srv/rpms
printf '[test]\nname=test\nbaseurl=file:///srv/rpms\ngpgcheck=0\n' >/etc/yum.repos.d/test.repo
test -x /usr/bin/dnf5 || find /usr/lib/python3*/*-packages/dnf-plugins -name '*.py' ! -name versionlock.py -delete
rpm -i /srv/rpms/noarch/sh-1.0-1.noarch.rpm
`

// locks is the file of versionlock, as a word for a shell.
const locks = "$(test -x /usr/bin/dnf5 && echo /etc/dnf/versionlock.toml || echo /etc/dnf/plugins/versionlock.list)"

// rpms is a machine whose packages dnf manages.
type rpms struct{ *host }

// on adds the provider to resources: the machine is a Debian and has apt as well.
func on(resources []string) []string {
	all := make([]string, len(resources))
	for i, text := range resources {
		all[i] = strings.Replace(text, "{", "{provider: dnf, ", 1)
	}
	return all
}

func (h rpms) settle(command string, resources ...string) (string, int) {
	h.t.Helper()
	return h.host.settle(command, on(resources)...)
}

func (h rpms) converges(resources ...string) string {
	h.t.Helper()
	return h.host.converges(on(resources)...)
}

// applies is converges without the second run, in which latest would start dnf again.
func (h rpms) applies(resources ...string) {
	h.t.Helper()
	h.exits(0, "", "apply", resources...)
}

func (h rpms) fails(want string, resources ...string) {
	h.t.Helper()
	h.host.fails(want, on(resources)...)
}

func (h rpms) expect(name, want string) {
	h.t.Helper()
	got := h.Shell(h.t, "unset HOME; rpm -q --qf '%|EPOCH?{%{EPOCH}:}|%{VERSION}-%{RELEASE} ' "+name+" || true")
	if got = strings.TrimSpace(got); got != want && !(want == "" && strings.Contains(got, "is not installed")) {
		h.t.Errorf("%s is %q, want %q", name, got, want)
	}
}

func TestPackagesOfDnf(t *testing.T) {
	t.Parallel()
	testDnf(t, "")
}

// The marks are read after a transaction, without state, and with dnf 4 whenever a group is declared. Without root, dnf 4 reads none. A repository
// with skip_if_unavailable that does not answer is left out, with a warning if it is new.
func testDnf(t *testing.T, root string) {
	h := rpms{start(t, root, rpmRepository, "dnf", "rpm", "rpmbuild", "createrepo_c")}
	// The subtests share the machine and run in order.
	for _, sub := range []struct {
		name string
		test func(h rpms)
	}{
		{"an unknown package makes the index be read", rpms.testUnknown},
		{"a version is installed, upgraded and downgraded", rpms.testVersions},
		{"a hold is kept over changes", rpms.testHold},
		{"a kept configuration file and a failed script are warnings", rpms.testWarnings},
		{"removals of other packages are refused in plan and apply", rpms.testRemovals},
		{"an interrupted upgrade is repaired by the next run", rpms.testInterrupted},
		{"another dnf is waited for and named", rpms.testLock},
		{"the lock of the index is waited for, unless it is damaged", rpms.testIndexLock},
		{"a plan without root names the package", rpms.testPlanWithoutRoot},
		{"of several installed versions any counts", rpms.testSideBySide},
		{"a plan lists what the database shows afterwards", rpms.testRandomChanges},
		{"priorities, architectures and limits decide as they do for dnf", rpms.testChoice},
		{"a signed repository is added and used in one apply", rpms.testRepository},
		{"a file is installed, and a dependency is marked", rpms.testSourceAndMark},
		{"a disabled repository serves one resource", rpms.testEnabled},
		{"a group is installed, pruned and put back", rpms.testGroup},
		{"what rpm cannot do is refused", rpms.testRefused},
	} {
		t.Run(sub.name, func(t *testing.T) {
			h.t = t
			sub.test(h)
		})
	}
}

func (h rpms) testUnknown() {
	if out, _ := h.settle("plan", "app: {}"); !strings.Contains(out, "app is not installed; dnf has no index yet: apply updates it first") {
		h.t.Errorf("plan says:\n%s", out)
	}
	h.fails("dnf knows no package app", "app: {update: never}")
	h.converges("app: {}")
	h.expect("lib", "1.0-1")
	h.fails("dnf knows no version 3 of tool: 2:0.5-1, 1.1-1, 1.0-1", "tool: {ensure: \"3\"}")
}

func (h rpms) testVersions() {
	if out, _ := h.settle("plan", "tool: {ensure: \"1.0\"}"); !strings.Contains(out, "+ tool 1.0-1") {
		h.t.Errorf("plan says:\n%s", out)
	}
	h.converges("tool: {ensure: \"1.0\"}") // neither epoch nor release have to be written
	h.expect("tool", "1.0-1")
	h.converges("tool: {ensure: \"1.*\"}")
	h.expect("tool", "1.0-1")
	if out, _ := h.settle("plan", "tool: {ensure: latest}"); !strings.Contains(out, "~ tool 1.0-1 -> 2:0.5-1") {
		h.t.Errorf("plan says:\n%s", out)
	}
	h.converges("tool: {ensure: latest}")
	h.expect("tool", "2:0.5-1")
	h.fails("tool 2:0.5-1 is installed, 1.1-1 is wanted: set downgrade: true", "tool: {ensure: 1.1-1, downgrade: false}")
	h.converges("tool: {ensure: 1.1-1}")
	h.expect("tool", "1.1-1")
}

func (h rpms) testHold() {
	h.applies("tool: {ensure: \"1.0\", hold: true}")
	h.Shell(h.t, "unset HOME; dnf -q -y upgrade")
	h.expect("tool", "1.0-1")
	h.converges("tool: {ensure: \"1.1\", hold: true}")
	h.expect("tool", "1.1-1")
	h.Shell(h.t, "cp "+locks+" /root/lock")
	h.fails("tool is held at 1.1-1 (dnf versionlock add): set hold, or run dnf versionlock delete tool", "tool: {ensure: latest}")
	h.applies("tool: {ensure: latest, hold: false}")
	h.expect("tool", "2:0.5-1")
	for _, properties := range []string{"{}", "{hold: true}", "{hold: false}"} {
		h.Shell(h.t, "unset HOME; rpm -e tool; cp /root/lock "+locks) // a lock outlives its package
		h.converges("tool: " + properties)
		h.expect("tool", "2:0.5-1")
	}
}

func (h rpms) testWarnings() {
	h.Shell(h.t, "unset HOME; rpm -U --oldpackage /srv/rpms/noarch/tool-1.0-1.noarch.rpm; echo mine >/etc/tool.conf")
	out, code := h.settle("apply", "tool: {ensure: \"1.1\"}", "bad: {}")
	for _, want := range []string{
		"kept /etc/tool.conf; the package's is /etc/tool.conf.rpmnew",
		"the %post script of bad failed (exit 7): rpm installed the package all the same",
	} {
		if code != 0 || !strings.Contains(out, want) {
			h.t.Errorf("exit %d without %q:\n%s", code, want, out)
		}
	}
}

func (h rpms) testRemovals() {
	for _, command := range []string{"plan", "apply"} {
		if out, code := h.settle(command, "lib: {ensure: absent}"); code != 1 || !strings.Contains(out, "would remove app: set removals: true") {
			h.t.Errorf("%s exits %d:\n%s", command, code, out)
		}
		if out, code := h.settle(command, "rival: {}"); code != 1 || !strings.Contains(out, "would remove app") {
			h.t.Errorf("%s exits %d:\n%s", command, code, out)
		}
	}
	h.converges("rival: {removals: true}")
	h.expect("app", "")
	h.expect("lib", "1.0-1") // what nothing needs any more stays
	h.converges("rival: {ensure: absent}", "lib: {ensure: absent}")
}

func (h rpms) testInterrupted() {
	h.Shell(h.t, "unset HOME; rpm -i /srv/rpms/noarch/slow-1.0-1.noarch.rpm")
	h.during("unset HOME; setsid dnf -y upgrade slow", "kill -s KILL -- -$pid")
	h.expect("slow", "1.0-1 1.1-1") // the database has both, and calls both installed
	if out, _ := h.settle("plan", "slow: {}"); !strings.Contains(out, "dnf was interrupted while it changed the package") {
		h.t.Errorf("plan says:\n%s", out)
	}
	h.converges("slow: {}")
	h.expect("slow", "1.1-1")
}

func (h rpms) testLock() {
	h.awaitsLock(`sleep 600 & printf $! >/var/lib/dnf/rpmdb_lock.pid`, "sleep", "tool: {provider: dnf, ensure: absent%s}")
	h.Shell(h.t, "rm -f /var/lib/dnf/rpmdb_lock.pid") // dnf5 leaves it
}

// testIndexLock uses the lock that dnf makecache holds. Unlike that of rpm's database, it also
// stops a simulation.
func (h rpms) testIndexLock() {
	if _, code := h.Run(h.t, "test", "-x", "/usr/bin/dnf5"); code == 0 {
		h.t.Skip("dnf5 has no such lock")
	}
	const lock = "/var/cache/dnf/metadata_lock.pid"
	h.Shell(h.t, "unset HOME; rpm -i /srv/rpms/noarch/tool-1.0-1.noarch.rpm; printf 1 >"+lock)
	defer h.Shell(h.t, "unset HOME; rm -f "+lock+"; rpm -e tool")
	h.fails("another package manager runs: pid 1 (", "tool: {ensure: absent, lock_timeout: 1ms}")
	// dnf exits as it does for a held lock. The timeout ends a settle that starts it for ever.
	h.Shell(h.t, "head -c 4 /dev/zero >"+lock)
	h.fails("Malformed lock file found: "+lock, "tool: {ensure: absent, timeout: 1m}")
}

// testPlanWithoutRoot needs the index that earlier subtests have read. dnf 4 simulates only for root.
func (h rpms) testPlanWithoutRoot() {
	path := h.Write(h.t, "user.yaml", "- package:\n    - tool: {provider: dnf, ensure: \"1.0\"}\n")
	h.Shell(h.t, "chmod a+rX /share /share/settle "+path) // the user has no home
	out, _ := h.Run(h.t, "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "/share/settle", "plan", "--no-state", path)
	if !strings.Contains(out, "+ tool 1.0-1") || !strings.Contains(out, "changing packages needs root") {
		h.t.Errorf("plan says:\n%s", out)
	}
}

func (h rpms) testRefused() {
	h.Shell(h.t, "mv /usr/bin/apt-get /usr/bin/apt-get.real") // now dnf is the only one
	defer h.Shell(h.t, "mv /usr/bin/apt-get.real /usr/bin/apt-get")
	if out, code := h.host.settle("apply", "lib: {ensure: purged}"); code != 1 || !strings.Contains(out, "rpm knows no purge: write ensure: absent") {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
}

// testSideBySide installs two versions of one package, as dnf does with kernels.
func (h rpms) testSideBySide() {
	h.Shell(h.t, `unset HOME; cd /srv/rpms/noarch; rpm -e tool || true
rpm -i tool-1.0-1.noarch.rpm; rpm -i --replacefiles tool-1.1-1.noarch.rpm`)
	for _, resource := range []string{"tool: {}", "tool: {ensure: \"1.0\"}", "tool: {ensure: 1.1-1}"} {
		if out, code := h.settle("apply --detailed-exitcode", resource); code != 0 {
			h.t.Errorf("%s exits %d:\n%s", resource, code, out)
		}
	}
	h.expect("tool", "1.0-1 1.1-1")
	h.converges("tool: {ensure: absent}")
	h.expect("tool", "")
}

var (
	disturbancesOfDnf = []string{
		"true",
		"unset HOME; cd /srv/rpms/noarch; rpm -U --oldpackage --replacepkgs tool-1.0-1.noarch.rpm",
		"unset HOME; cd /srv/rpms/noarch; rpm -U --oldpackage --replacepkgs tool-1.1-1.noarch.rpm; cp /root/lock " + locks,
		"unset HOME; rpm -e app tool; rpm -e tool",
		"unset HOME; cd /srv/rpms/noarch; rpm -U --replacepkgs app-1.0-1.noarch.rpm lib-1.0-1.noarch.rpm; dnf -q -C versionlock add lib",
	}
	resourcesOfDnf = []string{
		"tool: {hold: false}", "tool: {ensure: latest, hold: true}", "tool: {ensure: \"1.0\"}", "tool: {ensure: \"1.*\", hold: true}",
		"tool: {ensure: absent}", "app: {}", "app: {ensure: absent}", "lib: {ensure: absent, removals: true}",
		"rival: {removals: true}", "rival: {ensure: absent}", "both: {package: [tool=1.1-1, app], removals: true, hold: false}",
	}
)

func (h rpms) testRandomChanges() {
	h.comparePlans(changes{disturbancesOfDnf, on(resourcesOfDnf), h.installed})
	h.Shell(h.t, "rm -f "+locks+"; : >/etc/dnf/plugins/versionlock.list")
}

// installed returns the packages of the test's repository, with the status that dpkg
// would show for them. A lock outlives its package, as a configuration file does.
func (h rpms) installed() map[string][2]string {
	h.t.Helper()
	locked := "\n" + h.Shell(h.t, "cat "+locks+" 2>/dev/null || true")
	all := map[string][2]string{}
	for line := range strings.Lines(h.Shell(h.t, `unset HOME; rpm -q --qf '%{NAME} %|EPOCH?{%{EPOCH}:}|%{VERSION}-%{RELEASE}\n' tool lib app rival || true`)) {
		name, version, _ := strings.Cut(strings.TrimSpace(strings.TrimPrefix(line, "package ")), " ")
		isLocked := strings.Contains(locked, "\n"+name+"-") || strings.Contains(locked, `name = "`+name+`"`)
		switch {
		case version == "is not installed":
			if isLocked {
				all[name] = [2]string{"", "hc"}
			}
		case isLocked:
			all[name] = [2]string{version, "hi"}
		default:
			all[name] = [2]string{version, "ii"}
		}
	}
	return all
}
