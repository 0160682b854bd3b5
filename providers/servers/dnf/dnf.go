// Package dnf reads and changes the packages of a Fedora-like system by running rpm
// and dnf (version 4 and dnf5, with words that both take). It decides nothing:
// which packages have to change is for the resource type to say.
package dnf

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

const (
	lockedExit = 200 // dnf's exit code when another dnf runs, with exit_on_lock

	rpmLock  = "/var/lib/dnf/rpmdb_lock.pid"  // holds the pid of the dnf that changes packages
	rpmLock5 = "/run/dnf/rpmtransaction.lock" // exists and is locked while dnf5 changes packages
)

var (
	// databases are the files of rpm's database, in each of its formats and places.
	databases = []string{
		"/var/lib/rpm/rpmdb.sqlite", "/var/lib/rpm/rpmdb.sqlite-wal", "/var/lib/rpm/Packages", "/var/lib/rpm/Packages.db",
		"/usr/lib/sysimage/rpm/rpmdb.sqlite", "/usr/lib/sysimage/rpm/rpmdb.sqlite-wal", "/usr/lib/sysimage/rpm/Packages.db",
		"/root/.rpmdb/rpmdb.sqlite", "/root/.rpmdb/rpmdb.sqlite-wal", // of Debian's rpm
	}
	// pidFiles are the locks of dnf 4: each holds the pid of its owner.
	pidFiles = []string{rpmLock, "/var/cache/dnf/metadata_lock.pid", "/var/cache/dnf/download_lock.pid"}
	// rpmLocks are the locks of rpm itself and of dnf5.
	rpmLocks = []string{
		"/var/lib/rpm/.rpm.lock", "/usr/lib/sysimage/rpm/.rpm.lock",
		rpmLock5, "/var/lib/dnf/system-repo.lock", "/usr/lib/sysimage/libdnf5/system-repo.lock",
	}
)

var errLocked = errors.New("another dnf runs")

// Manager runs the programs. Holder describes the process that holds a lock on one of
// several files, Process the one with a pid. Both return "" when no such process runs.
// Files returns a text that changes whenever one of the files does.
type Manager struct {
	packages.Programs
	Holder  func(files ...string) (string, error)
	Process func(pid int) string
	Files   func(patterns ...string) string
	Enabled []string // ids of repositories that count although the system may have them disabled
}

// enable returns a command of dnf with the options for the repositories in Enabled.
func (m Manager) enable(argv []string) []string {
	if len(m.Enabled) == 0 {
		return argv
	}
	return slices.Insert(argv, 1, "--enablerepo="+strings.Join(m.Enabled, ","))
}

// Stamp returns a text that changes whenever the package database does.
func (m Manager) Stamp() string {
	return m.Files(append(slices.Clone(databases), rpmLock, rpmLock5, versionlock, versionlock5)...)
}

// Table reads the whole package database with one rpm process. rpm knows no
// half-installed packages: the packages that an interrupted dnf was changing come from
// dnf's history, which is read only when dnf left its lock behind.
func (m Manager) Table(ctx context.Context) (packages.Table, error) {
	text, err := m.Query(ctx, "rpm", "-qa", "--qf", queryFormat)
	if err != nil {
		return nil, err
	}
	table := ParseTable(text)
	markHeld(table, readLocks().held)
	if !m.wasInterrupted() {
		return table, nil
	}
	history, err := m.query(ctx, "dnf", "-C", "history", "info", "last")
	if err == nil { // without a history nothing is known to be interrupted
		markInterrupted(table, ParseHistory(history))
	}
	return table, nil
}

// wasInterrupted reports whether a dnf that is gone left its lock behind. dnf
// itself takes such a lock over without a word.
func (m Manager) wasInterrupted() bool {
	if pid, ok := readPID(rpmLock); ok && m.Process(pid) == "" {
		return true
	}
	if _, err := os.Stat(rpmLock5); err != nil {
		return false
	}
	holder, err := m.Holder(rpmLock5)
	return holder == "" && err == nil
}

// LockHolder describes the process that holds one of the locks of dnf and rpm. It
// returns "" when all locks are free.
func (m Manager) LockHolder() (string, error) {
	for _, name := range pidFiles {
		if pid, ok := readPID(name); ok {
			if holder := m.Process(pid); holder != "" {
				return holder, nil
			}
		}
	}
	return m.Holder(rpmLocks...)
}

func readPID(name string) (pid int, ok bool) {
	text, err := os.ReadFile(name)
	if err != nil {
		return 0, false
	}
	pid, err = strconv.Atoi(strings.TrimSpace(string(text)))
	return pid, err == nil && pid > 0
}

// Simulate returns the changes that a request would lead to. It changes nothing,
// and uses the index as it is.
func (m Manager) Simulate(ctx context.Context, r packages.Request) ([]packages.Change, error) {
	r.Removals = true // the caller judges the changes, and names what would be removed
	table, err := m.Table(ctx)
	if err != nil {
		return nil, err
	}
	argv := []string{"dnf", "-C", "--assumeno", "--setopt=debuglevel=2", "--setopt=color=never"} // a lower level has no table
	if len(lockedByDnf5(r)) > 0 {
		argv = append(argv, "--setopt=disable_excludes=*") // the only switch that lifts its locks
	}
	// dnf5 cuts its table at the width of the terminal.
	exit, err := m.ask(ctx, m.enable(append(argv, arguments(r)...)), "FORCE_COLUMNS=1000")
	if err != nil {
		return nil, err
	}
	changes := ParseTransaction(string(exit.Reply), table)
	if strings.Contains(string(exit.Reply), "\nTransaction Summary") {
		changes = append(listGroupChanges(r), changes...)
	}
	if len(changes) == 0 && exit.Code != 0 {
		return nil, explain(exit)
	}
	return changes, nil
}

// lockedByDnf5 returns the packages of a request that may change although dnf5 holds them.
func lockedByDnf5(r packages.Request) []string {
	if !r.Held {
		return nil
	}
	var names []string
	for _, t := range r.Install {
		names = append(names, t.Name)
	}
	l := readLocks()
	return among(among(names, l.builtIn), l.held)
}

// Apply carries a request out. It reads no newer index than the simulation did.
func (m Manager) Apply(ctx context.Context, r packages.Request, stage model.Stage) (model.Exit, error) {
	locked := lockedByDnf5(r)
	if len(locked) == 0 {
		return m.transact(ctx, r, stage, append([]string{"dnf", "-y", "--setopt=*.metadata_expire=never"}, arguments(r)...))
	}
	if exit, err := m.Hold(ctx, false, locked, stage); err != nil {
		return exit, err
	}
	exit, err := m.Apply(ctx, packages.Request{
		Install: r.Install, Removals: r.Removals, Recommends: r.Recommends, Environment: r.Environment,
	}, stage)
	_, holdErr := m.Hold(context.WithoutCancel(ctx), true, locked, stage) // also after a failure
	return exit, cmp.Or(err, holdErr)
}

// transact runs a transaction.
func (m Manager) transact(ctx context.Context, r packages.Request, stage model.Stage, argv []string) (model.Exit, error) {
	exit, err := m.Change(ctx, m.Command(m.enable(argv), r.Environment...), stage)
	switch {
	case err == nil || ctx.Err() != nil:
	case exit.Code == lockedExit || strings.Contains(exit.Output, "Failed to obtain rpm transaction lock"):
		err = packages.Because(errLocked, err)
	case outdated().MatchString(exit.Output):
		err = packages.Because(packages.ErrStaleIndex, err)
	case exit.Code == 1 && onlyWarns(exit.Output):
		err = nil
	}
	return exit, err
}

// arguments returns dnf's arguments for a request, the same for a simulation and
// for the real transaction. They have no "--", which dnf5 refuses before 5.4.3: no name
// begins with a hyphen.
func arguments(r packages.Request) []string {
	args := []string{"--setopt=exit_on_lock=True"}
	if r.Held {
		args = append(args, "--disableplugin=versionlock")
	}
	if r.Recommends != nil {
		args = append(args, "--setopt=install_weak_deps="+map[bool]string{true: "True", false: "False"}[*r.Recommends])
	}
	if len(r.Remove) > 0 {
		// dependencies that no other package needs stay: the manifest does not name them
		return append(append(args, "--setopt=clean_requirements_on_remove=False", "remove"), r.Remove...)
	}
	args = append(args, "install")
	if r.Removals {
		args = append(args, "--allowerasing") // with dnf5 an option of the command
	}
	for _, t := range r.Install {
		base, arch := SplitName(t.Name)
		args = append(args, cmp.Or(t.File, spec(JoinName(base, cmp.Or(arch, t.Arch)), t.Version)))
	}
	return args
}

// spec names one version of a package for dnf: NAME-EPOCH:VERSION-RELEASE.ARCH.
// The epoch is always written, because dnf takes a missing one for any.
func spec(name, version string) string {
	if packages.IsGroup(name) {
		return name
	}
	base, arch := SplitName(name)
	if !strings.Contains(version, ":") {
		version = "0:" + version
	}
	if arch != "" {
		version += "." + arch
	}
	return base + "-" + version
}

// Interrupted returns false: Table tells which packages an interrupted dnf was
// changing, and neither rpm nor dnf refuses to work because of it.
func (Manager) Interrupted() bool { return false }

// Repair finishes the transaction of an interrupted dnf. rpm has the packages in its
// database already, but their scripts may not have run, and an upgrade may have
// left the old version beside the new one: installing again mends both.
func (m Manager) Repair(ctx context.Context, r packages.Request, stage model.Stage) (model.Exit, error) {
	table, err := m.Table(ctx)
	if err != nil {
		return model.Exit{}, err
	}
	argv := []string{"dnf", "-y", "--setopt=exit_on_lock=True", "reinstall"}
	for _, p := range newestBroken(table) {
		argv = append(argv, spec(p.Name+"."+p.Arch, p.Version))
	}
	return m.transact(ctx, r, stage, argv)
}

// change runs a program that changes the machine.
func (m Manager) change(ctx context.Context, stage model.Stage, argv ...string) (model.Exit, error) {
	exit, err := m.Change(ctx, m.Command(argv), stage)
	if exit.Code == lockedExit {
		return exit, packages.Because(errLocked, err)
	}
	return exit, err
}

// ask runs a dnf that changes nothing. Without root, dnf5 logs into the user's home, and reads a
// copy of the index there that it makes only once. So it gets a scratch directory and root's index.
func (m Manager) ask(ctx context.Context, argv []string, environment ...string) (model.Exit, error) {
	if os.Geteuid() != 0 {
		dir, err := os.MkdirTemp("", "settle-dnf-")
		if err != nil {
			return model.Exit{}, fmt.Errorf("make a directory for the log of dnf: %w", err)
		}
		defer os.RemoveAll(dir)
		environment = append(environment, "XDG_STATE_HOME="+dir, "XDG_CACHE_HOME=/var/cache")
	}
	return m.Ask(ctx, m.Command(argv, environment...))
}

// query runs a dnf that changes nothing, and returns its standard output.
func (m Manager) query(ctx context.Context, argv ...string) (string, error) {
	exit, err := m.ask(ctx, argv)
	if err == nil && (exit.Code != 0 || exit.Signal != "") {
		err = fmt.Errorf("dnf: %s: %w", exit, explain(exit))
	}
	return string(exit.Reply), err
}

// explain returns the error of a query or a simulation that has failed.
func explain(exit model.Exit) error {
	err := errors.New(FirstError(exit.Output + "\n" + string(exit.Reply)))
	switch text := err.Error(); {
	case exit.Code == lockedExit:
		return packages.Because(errLocked, err)
	case unknownRepository().MatchString(text):
		return fmt.Errorf("no repository has the id %s: dnf repolist --all shows the ids", unknownRepository().FindStringSubmatch(text)[1])
	case strings.Contains(text, "superuser privileges") || strings.Contains(text, "Permission denied"):
		return model.NotPermitted(err)
	}
	return err
}

// IsLocked reports whether an error of dnf says that another one runs.
func (Manager) IsLocked(err error) bool { return errors.Is(err, errLocked) }
