// Package apt reads and changes the packages of a Debian system by running
// dpkg-query, apt-cache, apt-get and apt-mark. It decides nothing: which packages
// have to change is for the resource type to say.
package apt

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

const (
	statusFile = "/var/lib/dpkg/status"
	listsDir   = "/var/lib/apt/lists"
	updatesDir = "/var/lib/dpkg/updates"
)

// noPurge overrides apt.conf, where a setting may turn every removal into a purge.
const noPurge = "APT::Get::Purge=false"

// noPlannerLog keeps a simulation from replacing the log of the last real transaction. Compressing it takes a third of the time.
const noPlannerLog = "Dir::Log::Planner="

// quiet keeps every program that apt-get starts from asking a question.
var quiet = []string{
	"DEBIAN_FRONTEND=noninteractive", "DEBIAN_PRIORITY=critical", "APT_LISTCHANGES_FRONTEND=none",
	"APT_LISTBUGS_FRONTEND=none", "NEEDRESTART_MODE=l", "NEEDRESTART_SUSPEND=1",
}

// lockFiles are the locks that apt-get needs, the outermost first.
var lockFiles = []string{"/var/lib/dpkg/lock-frontend", "/var/lib/dpkg/lock", "/var/lib/apt/lists/lock", "/var/cache/apt/archives/lock"}

// Manager runs the programs. Holder describes the process that holds a lock on one of
// several files, and returns "" when all are free. Files returns a text that changes
// whenever one of the files does.
type Manager struct {
	packages.Programs
	Holder func(files ...string) (string, error)
	Files  func(patterns ...string) string
}

// LockHolder describes the process that holds one of the locks of apt and dpkg.
func (m Manager) LockHolder() (string, error) { return m.Holder(lockFiles...) }

// Stamp returns a text that changes whenever the package database does. Until dpkg ends, and
// when it is killed, its last changes are in files of their own.
func (m Manager) Stamp() string { return m.Files(statusFile, updatesDir+"/*") }

// Table reads the whole package database with one dpkg-query process.
func (m Manager) Table(ctx context.Context) (packages.Table, error) {
	text, err := m.Query(ctx, "dpkg-query", "-W", "-f="+queryFormat, "*") // without a pattern it omits holds of missing packages
	return ParseTable(text), err
}

// Simulate returns the changes that a request would lead to. It changes nothing.
func (m Manager) Simulate(ctx context.Context, r packages.Request) ([]packages.Change, error) {
	r.Removals, r.Downgrade, r.Held = true, true, true // the caller judges the changes, and names them
	// With -y apt-get refuses what it also refuses when it acts, such as the removal of an essential package.
	exit, err := m.Ask(ctx, m.Command(append([]string{"apt-get", "-s", "-q", "-y", "-o", noPlannerLog}, arguments(r)...), quiet...))
	switch {
	case err != nil:
		return nil, err
	case exit.Code != 0 || exit.Signal != "":
		return nil, errors.New(FirstError(exit.Output + "\n" + string(exit.Reply)))
	}
	return ParseSimulation(string(exit.Reply)), nil
}

// Apply carries a request out.
func (m Manager) Apply(ctx context.Context, r packages.Request, stage model.Stage) (model.Exit, error) {
	exit, err := m.change(ctx, r, stage, append([]string{
		"apt-get", "-q", "-y", "-o", "Dpkg::Use-Pty=0", "-o", "DPkg::Lock::Timeout=" + seconds(r.LockTimeout),
	}, arguments(r)...)...)
	if err != nil && outdated().MatchString(exit.Output) {
		err = packages.Because(packages.ErrStaleIndex, err)
	}
	return exit, err
}

// arguments returns apt-get's arguments for a request, the same for a simulation
// and for the real transaction.
func arguments(r packages.Request) []string {
	force := "confold" // without confdef, which would keep a changed file in either case
	if r.NewConfigFiles {
		force = "confnew"
	}
	args := []string{"-o", "Dpkg::Options::=--force-" + force}
	add := func(when bool, arg string) {
		if when {
			args = append(args, arg)
		}
	}
	if !r.Purge {
		args = append(args, "-o", noPurge)
	}
	add(r.Fix, "--fix-broken")
	add(r.Reinstall, "--reinstall")
	add(r.Downgrade, "--allow-downgrades")
	add(r.Held, "--allow-change-held-packages")
	add(r.Recommends != nil && !*r.Recommends, "--no-install-recommends")
	add(r.Recommends != nil && *r.Recommends, "--install-recommends")
	if len(r.Remove) > 0 {
		add(r.Purge, "--purge")
		return append(append(args, "remove", "--"), r.Remove...)
	}
	add(!r.Removals, "--no-remove")
	args = append(args, "install", "--")
	for _, t := range r.Install {
		switch {
		case t.File != "":
			args = append(args, t.File)
		case t.Suite != "": // with NAME=VERSION, apt-get takes no dependency from that suite
			args = append(args, t.Name+"/"+t.Suite)
		default:
			args = append(args, t.Name+"="+t.Version)
		}
	}
	return args
}

// Interrupted reports whether a dpkg run was interrupted before its end.
func (Manager) Interrupted() bool {
	entries, err := os.ReadDir(updatesDir)
	return err == nil && len(entries) > 0
}

// Repair finishes an interrupted run of dpkg or apt-get: it configures unpacked
// packages, installs missing dependencies, and unpacks packages again whose files are
// not complete. Only the packages to install get new configuration files: the others are those
// of another run.
func (m Manager) Repair(ctx context.Context, r packages.Request, stage model.Stage) (model.Exit, error) {
	if r.NewConfigFiles && len(r.Install) > 0 {
		argv := []string{"dpkg", "--force-confnew", "--configure"}
		for _, t := range r.Install {
			argv = append(argv, t.Name)
		}
		if exit, err := m.change(ctx, r, stage, argv...); ctx.Err() != nil { // the next command repeats any other error
			return exit, err
		}
	}
	exit, err := m.change(ctx, packages.Request{Environment: r.Environment}, stage, "dpkg", "--configure", "-a", "--force-confold")
	table, tableErr := m.Table(ctx)
	if tableErr != nil {
		return exit, tableErr
	}
	again := packages.Request{Fix: true, Reinstall: true, LockTimeout: r.LockTimeout, Environment: r.Environment}
	for _, entries := range table {
		for _, p := range entries {
			if p.Gone {
				again.Install = append(again.Install, packages.Target{Name: strings.TrimSuffix(p.Name+":"+p.Arch, ":all"), Version: p.Version})
			}
		}
	}
	if len(again.Install) > 0 { // first: dpkg refuses to configure them, and --fix-broken alone fails with it
		if err := m.offered(ctx, again.Install); err != nil {
			return exit, err
		}
		exit, err = m.Apply(ctx, again, stage)
	}
	if err != nil && ctx.Err() == nil { // a dependency may be missing, or the script may fail again
		exit, err = m.Apply(ctx, packages.Request{Fix: true, LockTimeout: r.LockTimeout, Environment: r.Environment}, stage)
	}
	return exit, err
}

// offered replaces versions that the sources no longer have by their candidates: an
// archive drops the old version when it gets a new one.
func (m Manager) offered(ctx context.Context, targets []packages.Target) error {
	names := make([]string, len(targets))
	for i := range targets {
		names[i] = targets[i].Name
	}
	offers, err := m.Offers(ctx, names)
	for i, t := range targets {
		if o := offers[t.Name]; o.Candidate != "" && !slices.Contains(o.Versions, t.Version) {
			targets[i].Version = o.Candidate
		}
	}
	return err
}

// Hold marks packages as held, or takes the mark away.
func (m Manager) Hold(ctx context.Context, hold bool, names []string, stage model.Stage) (model.Exit, error) {
	verb := map[bool]string{true: "hold", false: "unhold"}[hold]
	return m.change(ctx, packages.Request{}, stage, append([]string{"apt-mark", verb, "--"}, names...)...)
}

// change runs a program that changes the machine, and that asks no question.
func (m Manager) change(ctx context.Context, r packages.Request, stage model.Stage, argv ...string) (model.Exit, error) {
	ucf := "UCF_FORCE_CONFFOLD=1" // ucf keeps configuration files that dpkg does not know
	if r.NewConfigFiles {
		ucf = "UCF_FORCE_CONFFNEW=1"
	}
	return m.Change(ctx, m.Command(argv, slices.Concat(quiet, []string{ucf}, r.Environment)...), stage)
}

func seconds(d time.Duration) string { return strconv.Itoa(int(d.Seconds())) }

// IsLocked reports whether an error of apt-get or dpkg says that another process holds a lock.
func (Manager) IsLocked(err error) bool {
	text := err.Error()
	// The dpkg of Debian 13 says "was locked by /usr/bin/apt process".
	return strings.Contains(text, "Could not get lock") || strings.Contains(text, "another process") || strings.Contains(text, " was locked by ")
}

// Matches reports whether a version equals the wanted one in dpkg's order, or fits
// it as a pattern.
func Matches(version, wanted string) bool {
	if packages.IsPattern(wanted) {
		return packages.Fits(wanted, version)
	}
	return Compare(version, wanted) == 0
}

// SplitName splits a name as apt takes it into the package and its architecture, ""
// when none is written.
func SplitName(name string) (base, arch string) {
	base, arch, _ = strings.Cut(name, ":")
	return base, arch
}

// JoinName is the reverse of SplitName.
func JoinName(base, arch string) string { return strings.TrimSuffix(base+":"+arch, ":") }

// keptFile matches dpkg's message about a configuration file that it left as it was.
var keptFile = model.Pattern(`(?m)^Configuration file '([^']+)'(?:\n ==> .*)*?\n ==> (?:Using current old|Keeping old config) file`)

// Warnings returns the warnings about a transaction that succeeded: it names the
// changed configuration files that were kept.
func Warnings(output string) []string {
	var warnings []string
	for _, m := range keptFile().FindAllStringSubmatch(output, -1) {
		kept := "kept " + m[1]
		if strings.Contains(m[0], "==> Deleted ") {
			kept = m[1] + " was deleted here, and stays so"
		}
		warnings = append(warnings, fmt.Sprintf("%s; the package's is %s.dpkg-dist", kept, m[1]))
	}
	return warnings
}
