package pkg

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// leftover removes an orphaned package: one that settle installed and that is no longer declared.
type leftover struct {
	*resource
	isStep bool
}

// remove returns the pruning step for an orphaned package. The last of l.Proofs is the package's origin string. One step
// may also remove the packages of other steps in the run, as with `ensure: absent`.
func (m *machine) remove(l model.Leftover) model.Spec {
	r := &resource{machine: m, ensure: "absent", targets: []target{{name: l.Name}}, lockTimeout: defaultLockTimeout, isLeftover: true}
	r.ref = model.Ref{Type: "package", Name: l.Name + " (former)"} // avoid colliding with a declared resource's id
	if len(l.Proofs) > 0 {
		r.provider, r.repositories = parseOrigin(l.Proofs[len(l.Proofs)-1])
	}
	m.noteName(l.Name)
	if l.IsStep {
		m.resources = append(m.resources, r)
		m.leaving.Store(l.Name, false)
	}
	return leftover{r, l.IsStep}
}

// Check keeps the package if it is held, or if removing it would remove other packages.
func (l leftover) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	if !l.isStep && !ask.SkipGuards { // simulating would slow down every run until the package is pruned
		return l.checkPresence(ctx)
	}
	d, err := l.resource.Check(ctx, ask)
	if err == nil && d.Act && l.isStep {
		l.machine.leaving.Store(l.targets[0].name, true)
		db, _ := l.database() // cannot fail after a successful Check
		if l.describeRest(ctx, db.manager, &d); ask.Preview {
			l.foreseeDependents(ctx, db.manager, &d)
		}
	}
	if err == nil || ctx.Err() != nil {
		return d, err
	}
	if along, ok := errors.AsType[*removalError](err); ok {
		return model.Decision{
			Keep: "its removal would also remove " + model.ListPaths(along.names),
		}, nil
	}
	return model.Decision{Keep: err.Error()}, nil
}

// checkPresence checks only whether the package is still installed.
func (l leftover) checkPresence(ctx context.Context) (model.Decision, error) {
	db, err := l.database()
	if err != nil {
		return model.Decision{}, err
	}
	table, err := db.read(ctx, unknown)
	needs, held := l.needs(db.manager, table, nil)
	return model.Decision{Act: len(needs) > 0 || held != nil}, err
}

// describeRest adds to a package removal the dependencies that stay installed, and the units that will stop and may free a
// port. Both are advisory, so errors are ignored.
func (l leftover) describeRest(ctx context.Context, m Manager, d *model.Decision) {
	names := l.targetNames()
	if m.ListOrphans != nil {
		orphans, _ := m.ListOrphans(ctx, names[0])
		orphans = slices.DeleteFunc(orphans, func(name string) bool { _, leaves := l.machine.leaving.Load(name); return leaves })
		if names = append(names, orphans...); len(orphans) > 0 {
			d.Note("its dependencies stay installed, with any services that they run: " + model.ListPaths(orphans) +
				"; apt-get autoremove removes them")
		}
	}
	if m.ListFiles == nil {
		return
	}
	files, _ := m.ListFiles(ctx, names)
	for _, file := range files {
		dir, name := path.Split(file)
		if dir == "/etc/init.d/" {
			dir, name = "/systemd/system/", name+".service"
		}
		isDaemon := strings.HasSuffix(name, ".service") || strings.HasSuffix(name, ".socket")
		if unit := model.UnitObject(name); strings.HasSuffix(dir, "/systemd/system/") && isDaemon && !strings.Contains(name, "@.") && !slices.Contains(d.Stops, unit) {
			d.Stops = append(d.Stops, unit)
			if d.Reversal != nil {
				d.Reversal.Targets = append(d.Reversal.Targets, kit.UnitSubject(name, kit.PartDaemon))
			}
		}
	}
}

// foreseeDependents keeps the package if another package that the plan installs depends on it.
func (l leftover) foreseeDependents(ctx context.Context, m Manager, d *model.Decision) {
	var names []string
	for _, r := range l.machine.resources {
		if _, isDue := l.machine.checked.Load(r.ref); !isDue || r.removes() {
			continue
		}
		if r.source != nil {
			names = append(names, r.sourcePath()) // "" if not downloaded yet, which prevents the simulation
		} else {
			names = append(names, r.targetNames()...)
		}
	}
	switch {
	case len(names) == 0 || m.CanInstall != nil && !slices.Contains(names, "") && m.CanInstall(ctx, names, l.targetNames()):
	case m.CanInstall != nil && !slices.Contains(names, "") && m.CanInstall(ctx, names, nil):
		*d = model.Decision{Keep: "a declared package depends on it"}
	default:
		d.MayChange = true
	}
}

// findHolders implements model.Usage.Holders. If the manifest declares no packages, it queries only paths below /etc and
// /usr, so that most runs start no process.
func (m *machine) findHolders(ctx context.Context, paths []string) (map[string][]model.Object, error) {
	var asked []string
	for _, name := range paths {
		if len(m.resources) > 0 || strings.HasPrefix(name, "/etc/") || strings.HasPrefix(name, "/usr/") {
			asked = append(asked, listSpellings(name)...)
		}
	}
	if len(asked) == 0 {
		return nil, nil
	}
	db, ok := m.databases[m.detect()]
	if !ok || db.manager.FindHolders == nil {
		return nil, nil
	}
	slices.Sort(asked)
	found, err := db.manager.FindHolders(ctx, slices.Compact(asked))
	holders := map[string][]model.Object{}
	for _, name := range paths {
		for _, spelling := range listSpellings(name) {
			for _, holder := range found[spelling] {
				if base, _ := db.manager.SplitName(holder); !slices.Contains(holders[name], model.PackageObject(base)) {
					holders[name] = append(holders[name], model.PackageObject(base))
				}
			}
		}
	}
	return holders, err
}
