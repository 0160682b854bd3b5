//go:build linux

package pkg_test

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

var (
	changeCount = flag.Int("changes", 3, "how many random changes are compared with their plan")
	changeSeed  = flag.Uint64("seed", 1, "the seed of the random changes, 0 for a random one")
	killCount   = flag.Int("kills", 0, "how many runs are killed at a random moment")
)

// changes are the random changes of one package manager's tests.
type changes struct {
	disturbances []string // bring the machine into a state that settle did not make
	resources    []string // want something else of the same packages
	installed    func() map[string][2]string
}

var disturbancesOfApt = []string{
	"true",
	"dpkg --unpack /srv/repo/tool_1.0-1_all.deb", // not configured
	"dpkg --unpack /srv/repo/tool_1.1-1_all.deb",
	"apt-get -qy install tool=1.1-1 --allow-downgrades --allow-change-held-packages && apt-mark hold tool",
	"dpkg --remove app tool", // leaves the configuration file of tool
	"apt-get -qy install app lib && apt-mark hold lib",
}

var resourcesOfApt = []string{
	"tool: {hold: false}", "tool: {ensure: latest, hold: true}", "tool: {ensure: 1.0-1}", "tool: {ensure: \"1.*\", hold: true}",
	"tool: {ensure: absent}", "tool: {ensure: purged}", "app: {}", "app: {ensure: absent}",
	"lib: {ensure: purged, removals: true}", "rival: {removals: true}", "rival: {ensure: absent}",
	"both: {package: [tool=1.1-1, app], removals: true, hold: false}",
}

// installed returns the packages of the test's repository: version, and status as
// dpkg abbreviates it.
func (h *host) installed() map[string][2]string {
	h.t.Helper()
	all := map[string][2]string{}
	for line := range strings.Lines(h.Shell(h.t, `dpkg-query -W -f='${Package} ${Version} ${db:Status-Abbrev}\n' tool lib app rival 2>/dev/null || true`)) {
		if fields := strings.Fields(line); len(fields) == 3 && fields[2][1] != 'n' {
			all[fields[0]] = [2]string{fields[1], fields[2]}
		}
	}
	return all
}

// changesBetween describes the difference of two states in the words of a diff.
func changesBetween(before, after map[string][2]string) []string {
	var lines []string
	for _, name := range []string{"tool", "lib", "app", "rival"} {
		was, is := before[name], after[name]
		wasThere, isThere := was[1] != "" && was[1][1] != 'c', is[1] != "" && is[1][1] != 'c'
		switch {
		case !wasThere && isThere:
			lines = append(lines, "+ "+name+" "+is[0])
		case wasThere && !isThere:
			lines = append(lines, "- "+name+" "+was[0])
		case !wasThere && was[1] != is[1]:
			lines = append(lines, "- "+name+" configuration files")
		case was[0] != is[0]:
			lines = append(lines, "~ "+name+" "+was[0]+" -> "+is[0])
		case wasThere && was[1][1] != is[1][1]:
			lines = append(lines, fmt.Sprintf("~ %s (%s, half-way) -> %s", name, was[0], is[0]))
		}
		isHeld := func(status string) bool { return strings.HasPrefix(status, "h") }
		if isThere && isHeld(was[1]) != isHeld(is[1]) {
			lines = append(lines, map[bool]string{true: "+ hold ", false: "- hold "}[isHeld(is[1])]+name)
		}
	}
	slices.Sort(lines)
	return lines
}

// planned returns the diff of a plan for one resource, and whether the plan failed.
func (h *host) planned(resource string) (lines []string, failed bool) {
	h.t.Helper()
	path := h.Write(h.t, "settle.yaml", "name: packages\nresources:\n  - package:\n      - "+resource+"\n")
	text := h.Shell(h.t, "/share/settle plan --state-dir /root/state -o json "+path+" 2>/dev/null || true")
	var report struct {
		Resources []struct{ Status, Diff string }
	}
	if err := json.Unmarshal([]byte(text), &report); err != nil || len(report.Resources) != 1 {
		h.t.Fatalf("%v in the report:\n%s", err, text)
	}
	if diff := report.Resources[0].Diff; diff != "" {
		lines = strings.Split(diff, "\n")
	}
	slices.Sort(lines)
	return lines, report.Resources[0].Status == "failed"
}

func (h *host) testRandomChanges() {
	h.Shell(h.t, "apt-get -q update >/dev/null")
	h.comparePlans(changes{disturbancesOfApt, resourcesOfApt, h.installed})
	h.Shell(h.t, "apt-mark unhold tool lib app >/dev/null; dpkg --configure -a")
}

// comparePlans compares plans with the package database before and after their apply.
func (h *host) comparePlans(c changes) {
	h.t.Helper()
	seed := cmp.Or(*changeSeed, rand.Uint64())
	random := rand.New(rand.NewPCG(seed, 0))
	for i := range *changeCount {
		disturbance, resource := c.disturbances[random.IntN(len(c.disturbances))], c.resources[random.IntN(len(c.resources))]
		h.Run(h.t, "/bin/sh", "-c", disturbance) // a package that is missing cannot be removed: that is a state too
		before := c.installed()
		plan, refused := h.planned(resource)
		out, code := h.settle("apply", resource)
		after := c.installed()
		got := changesBetween(before, after)
		where := fmt.Sprintf("seed %d, change %d: %q after %q, from %v to %v", seed, i, resource, disturbance, before, after)
		switch {
		case refused && (code != 1 || len(got) > 0):
			h.t.Errorf("%s: the plan failed, apply exits %d and changes %q\n%s", where, code, got, out)
		case !refused && code != 0:
			h.t.Errorf("%s: apply exits %d\n%s", where, code, out)
		case !refused && !slices.Equal(plan, got):
			h.t.Errorf("%s: the plan lists\n%q, the database shows\n%q", where, plan, got)
		case !refused:
			if out, code := h.settle("apply --detailed-exitcode", resource); code != 0 {
				h.t.Errorf("%s: the second apply exits %d\n%s", where, code, out)
			}
		}
	}
}

// testKills kills settle, alone or with every process that it started, and runs it
// once more.
func (h *host) testKills() {
	if *killCount == 0 {
		h.t.Skip("what a kill interrupts depends on the speed of the machine: give -kills N")
	}
	seed := rand.Uint64()
	random := rand.New(rand.NewPCG(seed, 0))
	versions := []string{"1.0-1", "1.1-1", "2:0.5-1"}
	for i := range *killCount {
		version, slow := versions[random.IntN(len(versions))], []string{"present", "purged"}[i%2]
		resources := []string{"tool: {ensure: \"" + version + "\"}", "slow: {ensure: " + slow + "}"}
		path := h.Write(h.t, "settle.yaml", "name: packages\nresources:\n  - package:\n      - "+strings.Join(resources, "\n      - ")+"\n")
		delay, everything := random.IntN(2000), random.IntN(3) > 0
		h.Shell(h.t, fmt.Sprintf(`/share/settle apply --state-dir /root/state %s >/dev/null 2>&1 &
settle=$!
mkfifo /run/slow; exec 9<>/run/slow # the run does not end before the kill
sleep %d.%03d # the random moment
kill -KILL $settle 2>/dev/null || true
if %t; then
  for file in /proc/[0-9]*/environ; do
    if grep -qsz '^SETTLE_RUN_ID=' $file; then p=${file%%/environ}; kill -KILL ${p#/proc/} 2>/dev/null || true; fi
  done
fi
rm /run/slow`, path, delay/1000, delay%1000, everything))
		if out, code := h.settle("apply", resources...); code != 0 {
			h.t.Errorf("seed %d, kill %d after %d ms (everything: %t): the next run exits %d\n%s", seed, i, delay, everything, code, out)
		}
		h.expect("tool", version+" ii")
		h.expect("slow", map[string]string{"present": "1.0 ii", "purged": ""}[slow])
	}
}

// testMovedRepository plans with one version, and applies when there is a newer one.
func (h *host) testMovedRepository() {
	h.converges("tool: {ensure: purged}")
	h.Shell(h.t, `cd /srv/repo; cp Packages Packages.old
awk 'BEGIN { RS = ""; ORS = "\n\n" } !/Version: 2:/' Packages.old >Packages; apt-get -q update >/dev/null`)
	if out, code := h.settle("plan --out /root/plan.json", "tool: {}"); code != 0 || !strings.Contains(out, "+ tool 1.1-1") {
		h.t.Errorf("plan exits %d:\n%s", code, out)
	}
	h.Shell(h.t, "cd /srv/repo; mv Packages.old Packages; apt-get -q update >/dev/null")
	out, code := h.settle("apply --plan /root/plan.json", "tool: {}")
	if code != 69 || !strings.Contains(out, "than the plan showed: + tool 2:0.5-1") {
		h.t.Errorf("apply exits %d:\n%s", code, out)
	}
	h.expect("tool", "")
}

func (h *host) testVirtual() {
	h.fails("mail-agent is a virtual package: name one of mta", "mail-agent: {}")
	h.converges("\"mta:all\": {}")
	h.Shell(h.t, "apt-get -qy purge mta; echo 'DPkg::Post-Invoke {\"dpkg --purge mta\";};' >/etc/apt/apt.conf.d/undo")
	h.fails("the package manager succeeded, but mta is not installed", "mta: {}") // its word is not enough
	h.Shell(h.t, "rm /etc/apt/apt.conf.d/undo")
}

// testLostLock has another process take the lock just before apt-mark needs it.
func (h *host) testLostLock() {
	h.need("python3")
	h.Shell(h.t, `apt-get -qy install lib; cd /usr/bin; mv apt-mark apt-mark.real
cat >apt-mark <<'S'
#!/bin/sh
mv /usr/bin/apt-mark.real /usr/bin/apt-mark
rm /root/locked
env -i setsid python3 /root/lock.py >/dev/null 2>&1 &
echo $! >/root/holder
until test -e /root/locked; do sleep 0.1; done
exec apt-mark "$@"
S
chmod +x apt-mark`)
	path := h.Write(h.t, "settle.yaml", "name: packages\nresources:\n  - package:\n      - lib: {hold: true}\n")
	h.Shell(h.t, `: >/root/wait.log # grep may read it before the background shell has emptied it
/share/settle apply --state-dir /root/state `+path+` >/root/wait.log 2>&1 &
settle=$!
until grep -q 'waiting for another package manager' /root/wait.log; do
  test -d /proc/$settle || { cat /root/wait.log; kill $(cat /root/holder); exit 1; } # the later tests need the lock
  sleep 0.1
done
kill $(cat /root/holder)
wait $settle || { cat /root/wait.log; exit 1; }`)
	h.expect("lib", "1.0 hi")
	h.converges("lib: {hold: false}")
}

func (h *host) testRecommends() {
	h.Shell(h.t, "apt-get -qy purge mta; echo 'APT::Install-Recommends \"false\";' >/etc/apt/apt.conf.d/recommends")
	for _, row := range []struct {
		properties string
		both       bool
	}{{"{}", false}, {"{recommends: true}", true}, {"{recommends: false}", false}} {
		out, code := h.settle("plan", "friend: "+row.properties)
		if code != 0 || !strings.Contains(out, "+ friend 1.0") || strings.Contains(out, "+ mta 1.0") != row.both {
			h.t.Errorf("%s: plan exits %d:\n%s", row.properties, code, out)
		}
		if row.both {
			h.Shell(h.t, "rm /etc/apt/apt.conf.d/recommends") // by default they come along
		}
	}
}

// testUpstream has a command that runs before two packages. It leaves one of them as a killed
// dpkg does, and refreshes the other one, to which that means nothing.
func (h *host) testUpstream() {
	h.converges("lib: {}")
	h.Shell(h.t, `dpkg-query -s lib | sed 's/^Status: .*/Status: install ok half-configured/' >/root/update
echo 'mv /root/update /var/lib/dpkg/updates/0000' >/root/kill`)
	resources := []string{
		"lib: {}", "again: {package: lib, require: exec#kill}",
		"dpkg: {subscribe: exec#kill}\n  - exec:\n      - kill: {command: sh /root/kill, onlyif: test -e /root/update}",
	}
	if out, _ := h.settle("plan", resources...); !strings.Contains(out, "2 may run, 1 unchanged") {
		h.t.Errorf("plan says:\n%s", out)
	}
	if out := h.converges(resources...); !strings.Contains(out, "2 changed, 2 unchanged") {
		h.t.Errorf("apply says:\n%s", out)
	}
	h.expect("lib", "1.0 ii")
}

func (h *host) testQuiet() {
	h.converges("quiet: {}")
}

func (h *host) testIndexAge() {
	h.converges("tool: {ensure: latest}")
	h.Shell(h.t, "touch -d '2 days ago' /var/lib/apt/lists /var/lib/apt/lists/partial")
	if out, code := h.settle("plan --detailed-exitcode", "tool: {ensure: latest, update: 3d}"); code != 0 {
		h.t.Errorf("the plan exits %d with a young index:\n%s", code, out)
	}
	if out, _ := h.settle("plan", "tool: {ensure: latest, update: 1d}"); !strings.Contains(out, "is old: apply updates it first") {
		h.t.Errorf("the plan says:\n%s", out)
	}
	h.Shell(h.t, "echo 'deb [trusted=yes] file:/nowhere ./' >/etc/apt/sources.list.d/gone.list")
	out := h.converges("tool: {ensure: latest, update: 1d}")
	if !strings.Contains(out, "0 changed") || !strings.Contains(out, "reading the index failed: Failed to fetch file:/nowhere/./Packages") {
		h.t.Errorf("with a source that is gone, apply says:\n%s", out)
	}
	h.fails("reading the index failed: ", "nosuch: {}")
	h.Shell(h.t, "rm /etc/apt/sources.list.d/gone.list")
}

// testReinstall marks a package as dpkg does when it is ended while it unpacks.
func (h *host) testReinstall() {
	h.converges("lib: {}")
	for _, state := range []string{"half-installed", "unpacked"} {
		h.Shell(h.t, "sed -i '/^Package: lib$/,/^$/s/^Status: .*/Status: install reinstreq "+state+"/' /var/lib/dpkg/status")
		h.converges("lib: {}")
		h.expect("lib", "1.0 ii")
	}
}
