package pkg

import (
	"context"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// The functions of this file join a declaration with the memory of earlier runs.

// bind returns the resource with what only the machine or the memory can tell: the package in
// its source, and which suites are satisfied. file is the source, "" while it is not downloaded.
// The result has no target when the source is unknown.
func (r *resource) bind(ctx context.Context, db *database, mem *memory, file string) (*resource, error) {
	if !r.needsBinding() {
		return r, nil
	}
	bound := *r
	bound.targets = slices.Clone(r.targets)
	for i, t := range bound.targets {
		bound.targets[i].taken = mem.Suites[t.key()]
	}
	if r.source == nil {
		return &bound, nil
	}
	return r.bindSource(ctx, db, mem, file)
}

// bindSource is bind for a resource with a source.
func (r *resource) bindSource(ctx context.Context, db *database, mem *memory, file string) (*resource, error) {
	bound, m := *r, db.manager
	bound.targets = slices.Clone(r.targets)
	p, err := r.source.identify(ctx, m, file, mem.Source)
	if err != nil {
		return &bound, err
	}
	table, err := db.read(ctx, unknown)
	if p.Name == "" { // a declared package that is missing is due, whatever version the source has
		bound.targets = slices.DeleteFunc(bound.targets, func(t target) bool { return best(m, find(m, table, t.name), "").State >= packages.Broken })
		for i := range bound.targets {
			bound.targets[i].isFile = true
		}
		return &bound, err
	}
	if p.Checksum != "" {
		mem.Source = p
	}
	t := target{name: p.Name, version: p.Version, isFile: true, file: file}
	if foreign(m, table, p.Arch) != "" && len(table[m.Own]) > 0 {
		t.name = m.JoinName(p.Name, p.Arch)
	}
	bound.targets = []target{t}
	switch d := r.machine.findDeclaration(t.name); {
	case len(r.targets) > 0 && !r.names(m, p.Name):
		err = fmt.Errorf("%s holds the package %s, not %s: correct package, or leave it out", r.source, p.Name, r.targets[0].name)
	case d != nil && (d.ensure == "latest" || !d.accepts(m, p.Version)):
		err = fmt.Errorf("%s holds %s %s, which %s at %s:%d declares %s: change one of the declarations", r.source, p.Name, p.Version, d.ref, d.pos.File, d.pos.Line, d.ensure)
	}
	return &bound, err
}

// awaitsDownload reports whether the bound resource cannot go on without its source.
func (r *resource) awaitsDownload(needs []need) bool {
	return r.source != nil && (len(r.targets) == 0 || r.targets[0].file == "" && slices.ContainsFunc(needs, func(n need) bool { return n.install }))
}

// bindToAct is bind for a resource that runs. It returns the file of a source that it had to download.
func (r *resource) bindToAct(ctx context.Context, db *database, mem *memory, stage model.Stage) (bound *resource, downloaded string, err error) {
	if bound, err = r.bind(ctx, db, mem, r.sourcePath()); err != nil || r.source == nil {
		return bound, "", err
	}
	table, err := db.read(ctx, unknown)
	if err != nil {
		return bound, "", err
	}
	if needs, err := bound.needs(db.manager, table, nil); err != nil || !bound.awaitsDownload(needs) {
		return bound, "", err
	}
	if downloaded, err = r.source.fetch(ctx, r.machine.Download, db.manager.Suffix, stage); err != nil {
		return bound, "", err
	}
	bound, err = r.bind(ctx, db, mem, downloaded)
	return bound, downloaded, err
}

// rememberSuites notes the versions that satisfy NAME/SUITE, so that present does not follow
// every later version of the suite.
func (r *resource) rememberSuites(m Manager, table packages.Table, mem *memory) {
	mem.Suites = nil
	for _, t := range r.targets {
		if t.suite == "" {
			continue
		}
		if mem.Suites == nil {
			mem.Suites = map[string]string{}
		}
		mem.Suites[t.key()] = best(m, find(m, table, t.name), "").Version
	}
}

// listAutomatic returns the declared packages that are installed, but marked as dependencies.
// Without any, it notes that in the memory, so that the next run need not ask.
func (r *resource) listAutomatic(ctx context.Context, db *database, table packages.Table, mem *memory) (names []string, err error) {
	m := db.manager
	if r.removes() || m.Automatic == nil || !r.machine.Root || r.knowsMarks(m, mem) {
		return nil, nil
	}
	for _, t := range r.targets {
		p := best(m, find(m, table, t.name), "")
		if p.State < packages.Broken {
			continue
		}
		automatic, err := db.readMarks(ctx)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(automatic[p.Name], func(a packages.Package) bool { return foreign(m, table, a.Arch) == foreign(m, table, p.Arch) }) {
			names = append(names, t.name)
		}
	}
	if len(names) == 0 {
		r.rememberMarks(m, mem)
	}
	return names, nil
}

// rememberMarks notes that no declared package is marked as a dependency now.
func (r *resource) rememberMarks(m Manager, mem *memory) {
	if m.QueriesLock && m.MarksStamp != nil && !r.removes() {
		mem.Marks = sumMarks(m.MarksStamp(), r.targetNames())
	}
}

// knowsMarks reports whether the memory says that no declared package is marked as a dependency.
func (r *resource) knowsMarks(m Manager, mem *memory) bool {
	return mem.Marks != "" && m.MarksStamp != nil && mem.Marks == sumMarks(m.MarksStamp(), r.targetNames())
}
