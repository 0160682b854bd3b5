package pkg

import (
	"context"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// This file resolves ("binds") a declaration against the host and the state stored by earlier runs.

// bind returns r completed with information from the host or from mem: the package in its `source` file, and the versions
// known to satisfy NAME/SUITE. file is the local path of the source, or "" before the download. The result has no targets
// if the package is still unknown.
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

// bindSource implements bind for a resource with `source`.
func (r *resource) bindSource(ctx context.Context, db *database, mem *memory, file string) (*resource, error) {
	bound, m := *r, db.manager
	bound.targets = slices.Clone(r.targets)
	p, err := r.source.identify(ctx, m, file, mem.Source)
	if err != nil {
		return &bound, err
	}
	table, err := db.read(ctx, unknown)
	if p.Name == "" { // a missing package must be installed, whatever version the source has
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

// awaitsDownload reports whether the bound resource must download its `source` to continue.
func (r *resource) awaitsDownload(needs []need) bool {
	return r.source != nil && (len(r.targets) == 0 || r.targets[0].file == "" && slices.ContainsFunc(needs, func(n need) bool { return n.install }))
}

// bindToAct is the bind used by Run. It downloads `source` if necessary, and returns the downloaded file.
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

// rememberSuites records the installed version for each NAME/SUITE, so that `ensure: present` does not upgrade whenever the
// suite gets a newer version.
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

// listAutomatic returns the declared packages that are marked as automatically installed. If there are none, it records
// that in mem, so that the next run can skip the query.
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

// rememberMarks records that no declared package is marked as automatically installed.
func (r *resource) rememberMarks(m Manager, mem *memory) {
	if m.QueriesLock && m.MarksStamp != nil && !r.removes() {
		mem.Marks = sumMarks(m.MarksStamp(), r.targetNames())
	}
}

// knowsMarks reports whether the result stored by rememberMarks is still valid.
func (r *resource) knowsMarks(m Manager, mem *memory) bool {
	return mem.Marks != "" && m.MarksStamp != nil && mem.Marks == sumMarks(m.MarksStamp(), r.targetNames())
}
