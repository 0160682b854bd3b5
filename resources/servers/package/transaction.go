package pkg

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// transaction is a package manager request with the changes that it will cause.
type transaction struct {
	request packages.Request
	changes []packages.Change
}

// prepareAlone calls prepare for a resource that is not batched. A package file needs the index only if dependencies are
// missing; in that case prepareAlone also sets v.index.stale.
func (r *resource) prepareAlone(ctx context.Context, db *database, v *view, at moment) (transaction, error) {
	t, err := r.prepare(ctx, db, *v)
	isOther := func(c packages.Change) bool { return c.New != "" && !r.names(db.manager, c.Name) }
	if r.source == nil || !v.isClear() || err == nil && !slices.ContainsFunc(t.changes, isOther) {
		return t, err
	}
	if v.index.stale = r.judgeIndex(db, v, at); err != nil && t.changes == nil && !db.manager.IsLocked(err) && r.mayUpdate(db, v) {
		v.unknown = err
	}
	if !v.isClear() {
		return transaction{}, nil
	}
	return t, err
}

// prepare builds a package manager request from v.needs and simulates it. The request is empty unless v.isClear. It returns
// an error if the request would change more than the resource allows.
func (r *resource) prepare(ctx context.Context, db *database, v view) (transaction, error) {
	t := transaction{request: packages.Request{
		Removals: r.removals, Recommends: r.recommends, NewConfigFiles: r.newConfig,
		Purge: r.ensure == "purged", LockTimeout: r.lockTimeout, Environment: r.environment,
	}}
	if !v.isClear() {
		return t, nil
	}
	for _, n := range v.needs {
		if n.remove {
			t.request.Remove = append(t.request.Remove, exactNames(db.manager, v.table, n.name)...)
		}
		if n.install {
			if err := r.addInstall(db.manager, n, v, &t.request); err != nil {
				return t, err
			}
		}
	}
	// Run first repairs all half-installed packages, even those that the resource does not name.
	repairs := r.repairs(db.manager, v.table)
	changes, err := r.predict(ctx, db, t.request, v.table)
	if err != nil {
		return t, r.advise(db.manager, v.table, err)
	}
	t = r.machine.pinDependencies(ctx, db, transaction{t.request, changes})
	changes = t.changes
	t.request.Removals = r.removals || slices.ContainsFunc(changes, r.machine.isDeclaredRemoval) // r.judge rejects all other removals
	repairs = slices.DeleteFunc(repairs, func(repaired packages.Change) bool {                   // already in the transaction
		return slices.ContainsFunc(changes, func(c packages.Change) bool { return c.Name == repaired.Name })
	})
	t.changes = append(append(repairs, changes...), holdChanges(v.needs)...)
	return t, r.judge(db.manager, changes, v.table)
}

// predict returns the changes that a request would cause. The package manager may refuse to simulate without root, or while
// packages are half-installed. Then predict returns only the requested packages.
func (r *resource) predict(ctx context.Context, db *database, request packages.Request, table packages.Table) ([]packages.Change, error) {
	if len(request.Install)+len(request.Remove) == 0 {
		return nil, nil
	}
	changes, err := db.simulate(ctx, request)
	m, needsRoot := db.manager, errors.Is(err, model.ErrNotPermitted) && !r.machine.Root
	if err == nil || m.IsLocked(err) || !needsRoot && len(r.repairs(m, table)) == 0 && !m.Interrupted() {
		return changes, err
	}
	old := func(name, otherwise string) string {
		if p := best(m, find(m, table, name), ""); needsRoot && p.State == packages.Installed {
			return p.Version
		}
		return otherwise
	}
	for _, t := range request.Install {
		changes = append(changes, packages.Change{Name: t.Name, Old: old(t.Name, ""), New: t.Version})
	}
	for _, name := range request.Remove {
		changes = append(changes, packages.Change{Name: name, Old: old(name, "half-way")})
	}
	return changes, nil
}

// advise adds a suggestion to the error of an impossible transaction.
func (r *resource) advise(m Manager, table packages.Table, err error) error {
	words := strings.Fields(err.Error())
	list, unhold := r.suggestOneList(m, words), r.suggestUnhold(m, table, words)
	switch {
	case list == "" && unhold == "":
		return err
	case list == "", unhold != "" && words[1] != "depends": // one list does not resolve a conflict with a held package
		return fmt.Errorf("%w: %s", err, unhold)
	case unhold == "", r.hold != nil: // with the property hold, the list may change held packages
		return fmt.Errorf("%w: %s", err, list)
	}
	return fmt.Errorf("%w: %s; %s", err, list, unhold)
}

// suggestOneList returns advice if the words of an error name two packages whose versions do not fit, or "". Packages
// built from one source package often require matching versions.
func (r *resource) suggestOneList(m Manager, words []string) string {
	if len(words) < 4 || !strings.HasSuffix(strings.Join(words, " "), " is to be installed") {
		return ""
	}
	if r.names(m, words[0]) && r.names(m, words[3]) {
		return ""
	}
	return fmt.Sprintf("name both in one list, package: [%s=VERSION, %s=VERSION]", words[0], words[3])
}

// suggestUnhold returns advice if the words of an error include a held package that the resource does not name, or "".
func (r *resource) suggestUnhold(m Manager, table packages.Table, words []string) string {
	for _, word := range words {
		if slices.ContainsFunc(find(m, table, word), isHeld) && !r.names(m, word) {
			return fmt.Sprintf("%s is held (%s): run %s %s", word, m.HoldWith, m.UnholdWith, word)
		}
	}
	return ""
}

// repairs returns a change for each half-installed package on the host, which Run will repair. It omits packages that the
// resource removes anyway.
func (r *resource) repairs(m Manager, table packages.Table) []packages.Change {
	var changes []packages.Change
	for _, name := range slices.Sorted(maps.Keys(table)) {
		for _, p := range table[name] {
			if p.State == packages.Broken && (!r.removes() || !r.names(m, name)) {
				changes = append(changes, packages.Change{Name: name, Old: halfWay(p.Version), New: p.Version})
			}
		}
	}
	return changes
}

// holdChanges returns the package holds to set or release, as diff lines.
func holdChanges(needs []need) []packages.Change {
	var changes []packages.Change
	for _, n := range needs {
		if n.hold != nil && *n.hold != n.held {
			mark := map[bool]string{true: "+ hold ", false: "- hold "}[*n.hold]
			changes = append(changes, packages.Change{Name: mark + n.name})
		}
	}
	return changes
}

// addInstall adds one package to request, with an exact version.
func (r *resource) addInstall(m Manager, n need, v view, request *packages.Request) error {
	version, err := choose(m, n, v.offers[n.key()])
	if err != nil {
		return err
	}
	if n.installed != "" && m.Compare(version, n.installed) < 0 {
		if !r.downgrade {
			return fmt.Errorf("%s %s is installed, %s is wanted: set downgrade: true", n.name, n.installed, version)
		}
		request.Downgrade = true
	}
	// apt-get's flags for held packages and downgrades apply to the whole transaction, so they are set only if a declared
	// package needs them. r.judge rejects such changes to any other package.
	for _, p := range find(m, v.table, n.name) {
		request.Held = request.Held || p.Held
	}
	request.Install = append(request.Install, packages.Target{
		Name: n.name, Version: version, Arch: v.offers[n.key()].Arch[version], Suite: n.suite, File: n.file,
	})
	return nil
}

// exactNames returns the arguments that remove a package without affecting its other architectures.
func exactNames(m Manager, table packages.Table, name string) (names []string) {
	if !m.Multilib {
		return []string{name}
	}
	for _, p := range find(m, table, name) {
		names = append(names, m.JoinName(p.Name, p.Arch))
	}
	return slices.Compact(names)
}
