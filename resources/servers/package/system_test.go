//go:build linux

package pkg_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// repository makes a small package repository in the machine: versions, an
// epoch, a configuration file, slow and failing scripts, a conflict. The script of slow
// runs for as long as a test holds the pipe /run/slow. With a small database of installed
// packages, and without the hooks of the host, apt-get takes a third of the time.
const repository = debTools + aptPackages

// debTools are shell functions that make the repository in $repo.
const debTools = `
export DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8
repo=/srv/repo
publish() { # lines of the Release file
  (cd $repo; for f in *.deb; do dpkg-deb -f $f; echo "Filename: ./$f\nSize: $(wc -c <$f)\nSHA256: $(sha256sum <$f | cut -c-64)\n"; done >Packages
  test -z "${1-}" || echo "$1\nDate: $(date -Ru)\nSHA256:\n $(sha256sum <Packages | cut -c-64) $(wc -c <Packages) Packages" >Release)
}
build() { # name version control postinst conffile
  d=$(mktemp -d); mkdir -p $repo $d/DEBIAN $d/usr/share/doc/$1 $d/etc
  echo "$1 $2" >$d/usr/share/doc/$1/about
  printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: t <t@example.org>\nDescription: t\n%b' $1 $2 "$3" >$d/DEBIAN/control
  if [ -n "$4" ]; then printf '#!/bin/sh\n%s\n' "$4" >$d/DEBIAN/postinst; chmod 755 $d/DEBIAN/postinst; fi
  if [ -n "$5" ]; then echo "$5" >$d/etc/$1.conf; echo /etc/$1.conf >$d/DEBIAN/conffiles; fi
  dpkg-deb -Znone --root-owner-group --build $d $repo >/dev/null
}
`

const aptPackages = `
build tool 1.0-1 '' '' 'setting 1'
build tool 1.1-1 '' '' 'setting 2'
build tool 2:0.5-1 '' '' 'setting 3'
build slow 1.0 '' 'test ! -p /run/slow || cat /run/slow || true' ''
build bad 1.0 '' 'echo I fail; exit 7' ''
build lib 1.0 '' '' ''
build app 1.0 'Depends: lib\n' '' ''
build rival 1.0 'Conflicts: app\n' '' ''
build quiet 1.0 '' 'test "$DEBIAN_FRONTEND" = noninteractive && test "$NEEDRESTART_SUSPEND" = 1 && ! read answer' ''
build mta 1.0 'Provides: mail-agent\n' '' ''
build plugin 1.0 'Depends: tool (>= 1.1)\n' '' ''
build addon 1.0 'Depends: tool\n' '' ''
build bad 0.9 '' '' ''
build friend 1.0 'Recommends: mta\n' '' ''
for v in 1.0 2.0; do build core $v "Depends: core-data (= $v)\n" '' ''; build core-data $v '' '' ''; done
publish
rm -rf /etc/apt/sources.list /etc/apt/sources.list.d/* /var/lib/apt/lists/* /var/lib/apt/extended_states
echo "deb [trusted=yes] file:$repo ./" >/etc/apt/sources.list
rm -f /etc/apt/apt.conf.d/*
cp /var/lib/dpkg/status /root/status
awk 'BEGIN { RS = ""; ORS = "\n\n" } /^Package: (dpkg|hostname)\n/' /root/status | sed '/Depends: /d' >/var/lib/dpkg/status
`

// host is a machine with settle and the repository in it.
type host struct {
	*machine.Machine
	t    *testing.T
	root string // of a newer system in the machine, in which all commands run; "" for the machine itself
}

// start boots a machine and runs a script in it that makes a repository with the
// named programs.
func start(t *testing.T, root, repository string, programs ...string) *host {
	m := &host{machine.StartWithSettle(t), t, root}
	m.enter()
	if out, code := m.Run(t, append([]string{"which"}, programs...)...); code != 0 {
		t.Skipf("makes a repository: needs %s, and has only\n%s", strings.Join(programs, ", "), out)
	}
	m.Shell(t, repository)
	return m
}

func (h *host) settle(command string, resources ...string) (output string, code int) {
	h.t.Helper()
	text := "name: packages\nresources:\n  - package:\n      - " + strings.Join(resources, "\n      - ") + "\n"
	path := h.Write(h.t, "settle.yaml", text)
	argv := append([]string{"/share/settle"}, strings.Fields(command)...)
	return h.Run(h.t, append(argv, "--state-dir", "/root/state", path)...)
}

// converges applies resources, and checks that a second apply changes nothing.
func (h *host) converges(resources ...string) (output string) {
	h.t.Helper()
	output, code := h.settle("apply", resources...)
	if code != 0 {
		h.t.Fatalf("apply exits %d:\n%s", code, output)
	}
	if out, code := h.settle("apply --detailed-exitcode", resources...); code != 0 {
		h.t.Errorf("the second apply exits %d:\n%s", code, out)
	}
	return output
}

func (h *host) fails(want string, resources ...string) {
	h.t.Helper()
	if out, code := h.settle("apply", resources...); code != 1 || !strings.Contains(out, want) {
		h.t.Errorf("exit %d without %q:\n%s", code, want, out)
	}
}

func (h *host) expect(name, want string) {
	h.t.Helper()
	got, _ := h.Run(h.t, "dpkg-query", "-W", "-f=${Version} ${db:Status-Abbrev}", name)
	if got = strings.TrimSpace(got); got != want && !(want == "" && (got == "un" || strings.Contains(got, "no packages found"))) {
		h.t.Errorf("%s is %q, want %q", name, got, want)
	}
}

func TestPackagesOfApt(t *testing.T) {
	t.Parallel() // one package manager waits while the other one computes
	testApt(t, "")
}

func testApt(t *testing.T, root string) {
	h := start(t, root, repository, "dpkg-deb", "apt-get")
	// The subtests share the machine and run in order.
	for _, sub := range []struct {
		name string
		test func(h *host)
	}{
		{"an unknown package makes the index be read", (*host).testUnknown},
		{"a version is installed, upgraded and downgraded", (*host).testVersions},
		{"a hold is kept over changes", (*host).testHold},
		{"a changed configuration file is kept with a warning", (*host).testConfigurationFile},
		{"removals of other packages are refused in plan and apply", (*host).testRemovals},
		{"a failed script is reported, and purging repairs", (*host).testFailedScript},
		{"an interrupted installation is repaired by the next run", (*host).testInterrupted},
		{"an interrupted run lets dpkg finish its package", (*host).testInterrupt},
		{"the package manager of a killed run is waited for", (*host).testKilledPublisher},
		{"another package manager is waited for and named", (*host).testLock},
		{"a lock that is lost in between is waited for again", (*host).testLostLock},
		{"packages of one run take turns", (*host).testTurns},
		{"a plan lists what the database shows afterwards", (*host).testRandomChanges},
		{"a killed run is finished by the next one", (*host).testKills},
		{"a plan does not hold when the repository moved", (*host).testMovedRepository},
		{"a plan does not hold when apply finds other versions", (*host).testMovedDuringApply},
		{"a plan holds when transactions overlap", (*host).testOverlappingPlan},
		{"a package that comes with another one refreshes its subscribers", (*host).testServedRefresh},
		{"another version replaces a package whose script fails", (*host).testRollback},
		{"a virtual package names its providers", (*host).testVirtual},
		{"recommended packages come as declared, else as configured", (*host).testRecommends},
		{"what runs before a package may change the answer", (*host).testUpstream},
		{"scripts of packages are told to ask nothing", (*host).testQuiet},
		{"an old index is read again", (*host).testIndexAge},
		{"a package whose files are incomplete is installed again", (*host).testReinstall},
		{"packages that follow each other are one transaction", (*host).testBatch},
		{"a transaction that fails is repeated one by one", (*host).testFailedBatch},
		{"a killed transaction owes the refreshes of all its packages", (*host).testKilledBatch},
		{"pins, phasing, suites and holds decide as they do for apt-get", (*host).testChoice},
		{"a plan promises no version before a pin is written", (*host).testNewPin},
		{"a mark refreshes no subscriber", (*host).testMark},
		{"packages that follow each other are marked together", (*host).testJointMark},
		{"a library is pruned with its application, in either order", (*host).testPrune},
		{"an undo puts packages and their marks back", (*host).testUndo},
		{"a file is installed with its dependencies and its environment", (*host).testSource},
		{"the index follows the sources, failed downloads and its age", (*host).testUpdates},
		{"a signed repository is added and used in one apply", (*host).testRepository},
		{"a repository agrees with the other sources, or says that it does not", (*host).testOtherSources},
		{"nothing fails because its package waits for a repository further down", (*host).testRepositoryFurtherDown},
		{"a priority is a pin", (*host).testPriority},
		{"a plan binds no version after a package that adds a repository", (*host).testReleasePackage},
		{"a key that has expired is downloaded again", (*host).testExpiredKey},
		{"a converged run starts one process", (*host).testOneProcess},
		{"a user without rights gets a clear answer", (*host).testWithoutRoot},
	} {
		t.Run(sub.name, func(t *testing.T) {
			h.t = t
			sub.test(h)
		})
	}
}

func (h *host) testUnknown() {
	if out, _ := h.settle("plan", "app: {}"); !strings.Contains(out, "app is not installed; apt has no index yet: apply updates it first") {
		h.t.Errorf("plan says:\n%s", out)
	}
	h.fails("apt knows no package app (there is no index yet)", "app: {update: never}")
	h.converges("app: {}")
	h.expect("lib", "1.0 ii")
	h.fails("apt knows no package nosuch", "nosuch: {}")
	h.fails("apt knows no version 1.0 of tool: 2:0.5-1, 1.1-1, 1.0-1; write 1.0-* for any revision", "tool: {ensure: \"1.0\"}")
}

func (h *host) testVersions() {
	if out, _ := h.settle("plan", "tool: {ensure: 1.0-1}"); !strings.Contains(out, "+ tool 1.0-1") {
		h.t.Errorf("plan says:\n%s", out)
	}
	h.converges("tool: {ensure: 1.0-1}")
	h.expect("tool", "1.0-1 ii")
	h.converges("tool: {ensure: \"1.*\"}") // any version that fits satisfies a pattern
	h.expect("tool", "1.0-1 ii")
	h.converges("tool: {ensure: latest}")
	h.expect("tool", "2:0.5-1 ii")
	h.fails("tool 2:0.5-1 is installed, 1.1-1 is wanted: set downgrade: true", "tool: {ensure: 1.1-1, downgrade: false}")
	h.converges("tool: {ensure: 1.1-1}")
	h.expect("tool", "1.1-1 ii")
}

func (h *host) testHold() {
	h.converges("tool: {ensure: 1.0-1, hold: true}")
	h.expect("tool", "1.0-1 hi")
	h.converges("tool: {ensure: 1.1-1, hold: true}")
	h.expect("tool", "1.1-1 hi")
	h.fails("tool is held at 1.1-1 (apt-mark hold)", "tool: {ensure: latest}")
	h.Shell(h.t, "apt-get -qy install app; apt-mark hold app")
	h.fails("app is held (apt-mark hold): run apt-mark unhold app", "lib: {ensure: absent, removals: true}")
	h.fails("app is held (apt-mark hold): run apt-mark unhold app", "rival: {removals: true}")
	h.Shell(h.t, "apt-mark unhold app")
	h.converges("tool: {ensure: latest, hold: false}")
	h.expect("tool", "2:0.5-1 ii")

	h.converges("core: {ensure: '1.0', hold: true}", "core-data: {ensure: '1.0', hold: true}")
	h.fails("is to be installed: name both in one list, package: [core=VERSION, core-data=VERSION]\n",
		"core: {ensure: '2.0', hold: true}", "core-data: {ensure: '2.0', hold: true}")
	h.converges("both: {package: [core=2.0, core-data=2.0], hold: true}")
	h.expect("core-data", "2.0 hi")
	h.Shell(h.t, "apt-mark unhold core core-data; dpkg -P core core-data")
}

func (h *host) testConfigurationFile() {
	h.converges("tool: {ensure: 1.0-1}")
	h.Shell(h.t, "echo mine >/etc/tool.conf")
	out, code := h.settle("apply", "tool: {ensure: 1.1-1}")
	if code != 0 || !strings.Contains(out, "kept /etc/tool.conf; the package's is /etc/tool.conf.dpkg-dist") {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
	h.Shell(h.t, "test $(cat /etc/tool.conf) = mine")
	h.converges("tool: {ensure: \"2:0.5-1\", conffiles: new}")
	h.Shell(h.t, "test \"$(cat /etc/tool.conf)\" = 'setting 3'; echo mine >/etc/tool.conf; dpkg --unpack /srv/repo/tool_1.1-1_all.deb")
	h.converges("tool: {conffiles: new}") // it is repaired, and not installed again
	h.Shell(h.t, "test \"$(cat /etc/tool.conf)\" = 'setting 2'; rm /etc/tool.conf")
	h.converges("tool: {ensure: 1.0-1}")
	if out, code := h.settle("apply", "tool: {ensure: 1.1-1}"); code != 0 || !strings.Contains(out, "/etc/tool.conf was deleted here, and stays so; the package's is") {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
}

func (h *host) testRemovals() {
	for _, command := range []string{"plan", "apply"} {
		if out, code := h.settle(command, "lib: {ensure: absent}"); code != 1 || !strings.Contains(out, "would remove app: set removals: true") {
			h.t.Errorf("%s exits %d:\n%s", command, code, out)
		}
		if out, code := h.settle(command, "rival: {}"); code != 1 || !strings.Contains(out, "would remove app") {
			h.t.Errorf("%s exits %d:\n%s", command, code, out)
		}
	}
	for _, command := range []string{"plan", "apply"} { // removals is not for packages that a resource wants
		for _, resources := range [][]string{{"all: {package: [app, rival], removals: true}"}, {"app: {}", "rival: {removals: true}"}} {
			if out, code := h.settle(command, resources...); code != 1 || !strings.Contains(out, "would remove app, which package#") {
				h.t.Errorf("%s exits %d:\n%s", command, code, out)
			}
		}
		if out, code := h.settle(command, "hostname: {ensure: absent, removals: true}"); code != 1 || !strings.Contains(out, "hostname is essential: it is never removed") {
			h.t.Errorf("%s exits %d:\n%s", command, code, out)
		}
	}
	h.expect("app", "1.0 ii")
	path := h.Write(h.t, "ccm.yaml", "ccm:\n  resources:\n    - package:\n        - rival: {}\n")
	if out, code := h.Run(h.t, "/share/settle", "plan", "--no-state", path); code != 0 || !strings.Contains(out, "- app 1.0") { // as CCM does
		h.t.Errorf("the plan of a CCM manifest exits %d:\n%s", code, out)
	}
	h.converges("rival: {removals: true}")
	h.expect("app", "")
	h.converges("rival: {ensure: purged}", "lib: {ensure: absent}")
}

func (h *host) testFailedScript() {
	h.fails("the post-installation script of bad failed: exit 7", "bad: {}")
	h.expect("bad", "1.0 iF")
	h.fails("exit 7; half-way: bad; the next run tries to repair it, and ensure: absent removes it", "bad: {}")
	if out, _ := h.settle("plan", "bad: {}"); !strings.Contains(out, "not configured") {
		h.t.Errorf("plan says:\n%s", out)
	}
	h.converges("bad: {ensure: purged}")
	h.expect("bad", "")
}

// during starts a command that installs the package slow, and runs a script in the middle of
// that package's own script. It returns what the command says, and its exit code.
func (h *host) during(command, script string) string {
	h.t.Helper()
	return h.Shell(h.t, `mkfifo /run/slow
`+command+` >/root/slow.log 2>&1 &
pid=$!
exec 9>/run/slow # waits until the package's script opens the pipe
rm /run/slow
`+script+`
exec 9>&-
wait $pid && code=0 || code=$?
cat /root/slow.log; echo exit $code`)
}

func (h *host) testInterrupted() {
	h.during("setsid apt-get -q -y -o Dpkg::Use-Pty=0 install slow=1.0", "kill -s KILL -- -$pid")
	h.expect("slow", "1.0 iF")
	h.converges("slow: {}", "lib: {}")
	h.expect("slow", "1.0 ii")
	h.converges("slow: {ensure: purged}")
}

// testInterrupt interrupts settle in the middle of a maintainer script. apt-get alone gets the
// signal: sent to its group, it would leave the package half-configured.
func (h *host) testInterrupt() {
	path := h.Write(h.t, "settle.yaml", "name: packages\nresources:\n  - package:\n      - slow: {}\n")
	out := h.during("/share/settle apply --state-dir /root/state "+path, `kill -INT $pid
until grep -q 'interrupted: waiting up to 1m00s for package#slow' /root/slow.log; do test -d /proc/$pid; sleep 0.05; done`)
	if !strings.Contains(out, "exit 130") {
		h.t.Errorf("the interrupted run says:\n%s", out)
	}
	h.expect("slow", "1.0 ii")
	h.converges("slow: {ensure: purged}")
}

// testKilledPublisher kills settle alone. The next run waits for apt-get, and then delivers the
// refresh.
func (h *host) testKilledPublisher() {
	path := h.Write(h.t, "settle.yaml", `name: packages
resources:
  - package:
      - slow: {}
  - exec:
      - after: {command: touch /root/after, refreshonly: true, subscribe: [package#slow]}
`)
	apply := "/share/settle apply --state-dir /root/state " + path
	h.during(apply, `kill -KILL $pid
`+apply+` >/root/next.log 2>&1 9>&- &
next=$!
until grep -q 'waiting for another package manager' /root/next.log; do test -d /proc/$next; sleep 0.05; done
exec 9>&-
wait $next || { cat /root/next.log; exit 1; }`)
	h.expect("slow", "1.0 ii")
	h.Shell(h.t, "test -e /root/after")
	h.converges("slow: {ensure: purged}")
	h.fails("timed out after 1ms", "slow: {timeout: 1ms}")
}

func (h *host) testLock() {
	h.need("python3")
	h.awaitsLock(`cat >/root/lock.py <<'P'
import fcntl, time
f = open("/var/lib/dpkg/lock-frontend", "w")
fcntl.lockf(f, fcntl.LOCK_EX)
open("/root/locked", "w")
time.sleep(600)
P
python3 /root/lock.py &
until test -e /root/locked; do sleep 0.1; done`, "python3", "lib: {ensure: absent%s}")
}

// awaitsLock runs a script whose last background process holds a lock, and checks
// that settle names it, gives up after lock_timeout, and goes on when it is free.
func (h *host) awaitsLock(lock, name, resource string) {
	h.t.Helper()
	h.Shell(h.t, "{ "+lock+"\n} >/dev/null 2>&1\necho $! >/root/holder")
	pid := strings.TrimSpace(h.Shell(h.t, "cat /root/holder"))
	holder := fmt.Sprintf("pid %s (%s)", pid, name)
	h.fails("another package manager runs: "+holder+", waited 1s", fmt.Sprintf(resource, ", lock_timeout: 1s"))
	path := h.Write(h.t, "wait.yaml", "name: packages\nresources:\n  - package:\n      - "+fmt.Sprintf(resource, "")+"\n")
	out := h.Shell(h.t, `: >/root/wait.log # grep may read it before the background shell has emptied it
/share/settle apply --state-dir /root/state `+path+` >/root/wait.log 2>&1 &
settle=$!
until grep -q 'waiting for another package manager: `+holder+`' /root/wait.log; do
  test -d /proc/$settle || { cat /root/wait.log; exit 1; }
  sleep 0.1
done
kill `+pid+`
wait $settle || { cat /root/wait.log; exit 1; }
cat /root/wait.log`)
	if !strings.Contains(out, "1 changed") {
		h.t.Errorf("when the lock is free settle says:\n%s", out)
	}
}

// testTurns changes packages at the same time. Without turns, each would find the lock that
// the apt-get of another one holds.
func (h *host) testTurns() {
	queries := h.countCalls("apt-cache")
	out, code := h.settle("apply --parallel 4", "slow: {lock_timeout: 1ms}", "mta: {lock_timeout: 1ms}", "tool: {lock_timeout: 1ms, ensure: latest}")
	if code != 0 || strings.Contains(out, "waiting for another package manager") {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
	if n := queries(); n != "1" {
		h.t.Errorf("%s processes asked for the versions of three packages, want 1", n)
	}
	h.expect("slow", "1.0 ii")
	h.converges("slow: {ensure: purged}", "mta: {ensure: purged}")
}

// countCalls counts how often a program is started, until the function that it returns is
// called for the count.
func (h *host) countCalls(program string) (count func() string) {
	h.Shell(h.t, `cd /usr/bin; mv `+program+` `+program+`.real; : >/root/calls
printf '#!/bin/sh\necho >>/root/calls\nexec $0.real "$@"\n' >`+program+`; chmod +x `+program)
	return func() string {
		return strings.TrimSpace(h.Shell(h.t, "cd /usr/bin; mv "+program+".real "+program+"; wc -l </root/calls"))
	}
}

func (h *host) testOneProcess() {
	h.Shell(h.t, "cp /root/status /var/lib/dpkg/status")
	names := strings.Fields(h.Shell(h.t, `dpkg-query -W -f='${db:Status-Abbrev}${Package}\n' | sed -n 's/^ii //p' | sort -u | head -1000`))
	for i := range names {
		names[i] = "\"" + names[i] + "\": {}"
	}
	queries := h.countCalls("dpkg-query")
	if out, code := h.settle("apply", names...); code != 0 || !strings.Contains(out, "0 changed") {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
	if out, _ := h.settle("plan --no-guards", names[0]); !strings.Contains(out, "package not read") {
		h.t.Errorf("plan says:\n%s", out)
	}
	if n := queries(); n != "1" {
		h.t.Errorf("%s dpkg-query processes, want 1", n)
	}
}

func (h *host) testWithoutRoot() {
	path := h.Write(h.t, "settle.yaml", "- package:\n    - bad: {}\n") // not installed
	h.Shell(h.t, "cp "+path+" /tmp/lib.yaml && chmod 644 /tmp/lib.yaml && chmod 755 /share && chmod 755 /share/settle")
	out, code := h.Run(h.t, "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "/share/settle", "apply", "--state-dir", "/tmp/nobody", "/tmp/lib.yaml")
	if code != 77 || !strings.Contains(out, "changing packages needs root") {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
}
