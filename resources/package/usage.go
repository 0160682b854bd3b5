package pkg

import (
	"context"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Contents holds the optional functions that tell pruning what packages hold and need.
type Contents struct {
	FindHolders func(ctx context.Context, paths []string) (map[string][]string, error)
	ListFiles   func(ctx context.Context, names []string) ([]string, error)
	ListOrphans func(ctx context.Context, name string) ([]string, error)
	CanInstall  func(ctx context.Context, names, removed []string) bool
}

// findHolders is model.Usage.Holders. For a manifest without packages it asks only about the
// system's own directories, so that most runs start no process.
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

// listSpellings returns a path, and the one without /usr if that leads to the same entry. The
// database has a path as its package spells it.
func listSpellings(name string) []string {
	short, ok := strings.CutPrefix(name, "/usr")
	if ok && strings.HasPrefix(short, "/") {
		a, errA := os.Lstat(name)
		b, errB := os.Lstat(short)
		if errA == nil && errB == nil && os.SameFile(a, b) {
			return []string{name, short}
		}
	}
	return []string{name}
}

// describeRest adds to the removal of a package the dependencies that stay, and the units that
// may hold a port. Both are advice, so an error leaves them out.
func (l leftover) describeRest(ctx context.Context, m Manager, d *model.Decision) {
	names := l.targetNames()
	if m.ListOrphans != nil {
		orphans, _ := m.ListOrphans(ctx, names[0])
		orphans = slices.DeleteFunc(orphans, func(name string) bool { _, leaves := l.machine.leaving.Load(name); return leaves })
		if names = append(names, orphans...); len(orphans) > 0 {
			d.Notes = append(d.Notes, "its dependencies stay installed, and their services keep running: "+model.ListPaths(orphans)+"; apt-get autoremove removes them")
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
		}
	}
}

// foreseeDependents keeps a package in a plan when one that the plan installs depends on it.
func (l leftover) foreseeDependents(ctx context.Context, m Manager, d *model.Decision) {
	var names []string
	for _, r := range l.machine.resources {
		if _, isDue := l.machine.checked.Load(r.ref); !isDue || r.removes() {
			continue
		}
		if r.source != nil {
			names = append(names, r.sourcePath()) // "" before its download, which cannot be installed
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
