// Package dnf reads and changes the packages of a Fedora-like system by running rpm
// and dnf (version 4, and dnf5, which takes the same words). It decides nothing:
// which packages have to change is for the resource type to say.
package dnf

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

const (
	lockedExit = 200 // dnf's exit code when another dnf runs, with exit_on_lock

	rpmLock     = "/var/lib/dnf/rpmdb_lock.pid" // holds the pid of the dnf that changes packages
	versionlock = "/etc/dnf/plugins/versionlock.list"
	// dnf5 keeps its locks of versions elsewhere, in TOML.
	versionlock5 = "/etc/dnf/versionlock.toml"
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
	// rpmLocks are the locks that rpm itself, and so dnf5 too, holds while it changes packages.
	rpmLocks = []string{"/var/lib/rpm/.rpm.lock", "/usr/lib/sysimage/rpm/.rpm.lock"}
	// indexes match the files that dnf and dnf5 touch whenever they check a repository.
	indexes = []string{"/var/cache/dnf/*/repodata/*primary.xml*", "/var/cache/libdnf5/*/repodata/*primary.xml*"}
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
}

// Stamp returns a text that changes whenever the package database does.
func (m Manager) Stamp() string {
	return m.Files(append(slices.Clone(databases), rpmLock, versionlock, versionlock5)...)
}

// IndexStamp returns a text that changes whenever Offers may answer otherwise: with
// the index, and with the files that say which repositories count.
func (m Manager) IndexStamp() string {
	return m.Files(append(slices.Clone(indexes), "/etc/dnf/*", "/etc/yum.repos.d", "/etc/yum.repos.d/*", "/etc/dnf/modules.d/*")...)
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
	markHeld(table, lockedNames())
	if !m.wasInterrupted() {
		return table, nil
	}
	history, err := m.Query(ctx, "dnf", "-C", "history", "info", "last")
	if err == nil { // without a history nothing is known to be interrupted
		markInterrupted(table, ParseHistory(history))
	}
	return table, nil
}

// wasInterrupted reports whether a dnf that is gone left its lock behind. dnf
// itself takes such a lock over without a word.
func (m Manager) wasInterrupted() bool {
	pid, ok := readPID(rpmLock)
	return ok && m.Process(pid) == ""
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

// lockedNames returns the names that the versionlock plugin keeps at a version.
func lockedNames() []string {
	list, _ := os.ReadFile(versionlock) // no file: no locks
	toml, _ := os.ReadFile(versionlock5)
	return append(parseVersionlock(string(list)), parseVersionlockTOML(string(toml))...)
}

// Offers returns what the cached package index knows of the names. A name that it
// does not know is missing from the map, as are all without an index.
func (m Manager) Offers(ctx context.Context, names []string) (map[string]packages.Offer, error) {
	argv := append([]string{"dnf", "-q", "-C", "--disableplugin=versionlock", "repoquery", "--available", "--qf", offerFormat, "--"}, names...)
	text, err := m.Query(ctx, argv...)
	if err != nil && strings.Contains(err.Error(), "no cache for") {
		return nil, nil
	}
	return ParseOffers(text, names), err
}

// Simulate returns the changes that a request would lead to. It changes nothing,
// and uses the index as it is.
func (m Manager) Simulate(ctx context.Context, r packages.Request) ([]packages.Change, error) {
	r.Removals = true // the caller judges the changes, and names what would be removed
	table, err := m.Table(ctx)
	if err != nil {
		return nil, err
	}
	// dnf5 cuts its table at the width of the terminal.
	exit, err := m.Ask(ctx, m.Command(append([]string{"dnf", "-C", "--assumeno"}, arguments(r)...), "FORCE_COLUMNS=1000"))
	if err != nil {
		return nil, err
	}
	changes := ParseTransaction(string(exit.Reply), table)
	if len(changes) == 0 && exit.Code != 0 {
		return nil, errors.New(FirstError(exit.Output + "\n" + string(exit.Reply)))
	}
	return changes, nil
}

// Apply carries a request out. It reads no newer index than the simulation did.
func (m Manager) Apply(ctx context.Context, r packages.Request, stage model.Stage) (model.Exit, error) {
	return m.change(ctx, stage, append([]string{"dnf", "-y", "--setopt=*.metadata_expire=never"}, arguments(r)...)...)
}

// arguments returns dnf's arguments for a request, the same for a simulation and
// for the real transaction.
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
		return append(append(args, "--setopt=clean_requirements_on_remove=False", "remove", "--"), r.Remove...)
	}
	if r.Removals {
		args = append(args, "--allowerasing")
	}
	args = append(args, "install", "--")
	for _, t := range r.Install {
		args = append(args, spec(t.Name, t.Version))
	}
	return args
}

// spec names one version of a package for dnf: NAME-EPOCH:VERSION-RELEASE.ARCH.
// The epoch is always written, because dnf takes a missing one for any.
func spec(name, version string) string {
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
	argv := []string{"dnf", "-y", "--setopt=exit_on_lock=True", "reinstall", "--"}
	for _, p := range newestBroken(table) {
		argv = append(argv, spec(p.Name+"."+p.Arch, p.Version))
	}
	return m.change(ctx, stage, argv...)
}

// Update reads the package index anew.
func (m Manager) Update(ctx context.Context, r packages.Request, stage model.Stage) (model.Exit, error) {
	return m.change(ctx, stage, "dnf", "-q", "--setopt=exit_on_lock=True", "--refresh", "makecache")
}

// IndexTime returns when the package index was last read, the zero time when it
// never was.
func (Manager) IndexTime() time.Time {
	var newest time.Time
	for _, pattern := range indexes {
		names, _ := filepath.Glob(pattern) // the patterns are well-formed
		for _, name := range names {
			if info, err := os.Stat(name); err == nil && info.ModTime().After(newest) {
				newest = info.ModTime()
			}
		}
	}
	return newest
}

// Hold keeps packages at their installed version with the versionlock plugin, or
// takes the locks away.
func (m Manager) Hold(ctx context.Context, hold bool, names []string, stage model.Stage) (model.Exit, error) {
	if old := intersect(names, lockedNames()); len(old) > 0 { // a lock names a version: that of an older one has to go
		exit, err := m.change(ctx, stage, append([]string{"dnf", "-q", "-C", "versionlock", "delete"}, old...)...)
		if err != nil || !hold {
			return exit, err
		}
	}
	if !hold {
		return model.Exit{}, nil
	}
	exit, err := m.change(ctx, stage, append([]string{"dnf", "-q", "-C", "versionlock", "add"}, names...)...)
	if err != nil && strings.Contains(exit.Output, "No such command") {
		return exit, errors.New("dnf has no versionlock here: install python3-dnf-plugin-versionlock (Debian: dnf-plugins-core)")
	}
	return exit, err
}

// change runs a program that changes the machine.
func (m Manager) change(ctx context.Context, stage model.Stage, argv ...string) (model.Exit, error) {
	exit, err := m.Change(ctx, m.Command(argv), stage)
	if exit.Code == lockedExit {
		return exit, errLocked
	}
	return exit, err
}

// IsLocked reports whether an error of dnf says that another one runs.
func (Manager) IsLocked(err error) bool { return errors.Is(err, errLocked) }
