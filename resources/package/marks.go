package pkg

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// The functions of this file mark declared packages as manually installed, so that autoremove
// leaves them.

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

// listMarkedAhead returns the packages of a resource that one of its peers has marked.
func (r *resource) listMarkedAhead() []string {
	value, _ := r.machine.markedAhead.Load(r.ref)
	names, _ := value.([]string)
	return slices.Clone(names)
}

// markManual marks the declared packages. Those that the attempt has installed by their names
// have that mark.
func (a *attempt) markManual(ctx context.Context, before packages.Table, wereManual bool) error {
	a.marked = len(a.r.listMarkedAhead()) > 0
	wasThere := slices.ContainsFunc(a.r.targets, func(t target) bool { return presentVersion(best(a.m, find(a.m, before, t.name), "")) != "" })
	if _, isServed := a.r.machine.findServed(a.r.ref); a.m.QueriesLock && (!wasThere || wereManual && !isServed) {
		a.r.rememberMarks(a.m, &a.mem)
		return nil
	}
	var names []string
	a.mem.Marks = ""
	table, err := a.db.read(ctx, unknown)
	if err == nil {
		err = a.patiently(ctx, func() error {
			names, err = a.r.listAutomatic(ctx, a.db, table, &a.mem)
			return err
		})
	}
	if err != nil || len(names) == 0 {
		return err
	}
	err = a.markWithPeers(ctx, table, names)
	a.marked = err == nil
	a.r.rememberMarks(a.m, &a.mem)
	return err
}

// markWithPeers also marks the packages of the peers that need nothing else, because each start
// of the package manager takes a second. They report the change when their turn comes.
func (a *attempt) markWithPeers(ctx context.Context, table packages.Table, own []string) error {
	mark := func(names []string) error {
		_, err := a.do(ctx, func() (model.Exit, error) { return a.m.MarkManual(ctx, names, a.stage) })
		return err
	}
	all, ahead := slices.Clone(own), map[model.Ref][]string{}
	for _, p := range a.listPeers() {
		if db, err := p.database(); err != nil || db != a.db || p.ref == a.r.ref {
			continue
		}
		if needs, err := p.needs(a.m, table, nil); err != nil || len(needs) > 0 {
			continue
		}
		if names, _ := p.listAutomatic(ctx, a.db, table, &memory{}); len(names) > 0 { // its own Check reports an error
			all, ahead[p.ref] = append(all, names...), names
		}
	}
	slices.Sort(all)
	err := mark(slices.Compact(all))
	switch {
	case err == nil:
		for ref, names := range ahead {
			a.r.machine.markedAhead.Store(ref, names)
		}
	case len(ahead) > 0 && ctx.Err() == nil && a.waited < a.limit: // the fault may be that of a peer
		return mark(own)
	}
	return err
}
