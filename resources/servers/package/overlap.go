package pkg

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// A transaction also changes dependencies, which other resources of the manifest may
// declare. The functions of this file keep those resources true: their versions hold, and
// their subscribers are refreshed.

// listOverlapping returns the other resources that are due in a table, and of which a
// package changes.
func (r *resource) listOverlapping(m Manager, table packages.Table, changes func(name string) bool) (list []*resource) {
	for _, o := range r.machine.resources {
		if o.ref == r.ref || !slices.ContainsFunc(o.targets, func(t target) bool { return changes(t.name) }) {
			continue
		}
		// A package that gets another version was not the latest one.
		if needs, _ := o.needs(m, table, nil); o.ensure == "latest" || len(needs) > 0 { // its own Check reports an error
			list = append(list, o)
		}
	}
	return list
}

// announceServed names the resources whose work a transaction may do, with their traces. While the
// transaction is unknown, it may install every package that is missing.
func (r *resource) announceServed(shared *model.SharedWork, m Manager, v view, t transaction) {
	changes := func(name string) bool {
		if !v.isFinal() && !r.removes() && best(m, find(m, v.table, name), "").State < packages.Broken {
			return true
		}
		base, _ := m.SplitName(name)
		return slices.ContainsFunc(t.changes, func(c packages.Change) bool { return c.Name == name || c.Name == base })
	}
	shared.Traces = map[string][]model.Trace{}
	for _, o := range r.listOverlapping(m, v.table, changes) {
		needs, _ := o.needs(m, v.table, nil) // its own Check reports an error
		id := o.ref.String()
		shared.For, shared.Traces[id] = append(shared.For, id), o.listTraces(m, needs)
	}
}

// noteServed notes the resources whose packages have changed with those of this one. They
// count as changed when their turn comes. parts has the steps of the members of a batch. It returns their ids.
func (r *resource) noteServed(m Manager, before, after packages.Table, parts map[model.Ref][]string) (ids []string) {
	changed := func(name string) bool { return !slices.Equal(find(m, before, name), find(m, after, name)) }
	for _, o := range r.listOverlapping(m, before, changed) {
		done := served{by: r.ref.String()}
		if r.isLeftover { // the id of its step is not known here
			done.by = r.targets[0].name
		}
		done.needs, _ = o.needs(m, before, nil) // its own Check reports an error
		for _, t := range o.targets {
			was, is := best(m, find(m, before, t.name), ""), best(m, find(m, after, t.name), "")
			if c := (packages.Change{Name: t.name, Old: presentVersion(was), New: presentVersion(is)}); c.Old != c.New {
				done.steps = append(done.steps, c.String())
			}
		}
		if steps, ok := parts[o.ref]; ok {
			done.steps = steps
		}
		r.machine.doneBy.LoadOrStore(o.ref, done)
		ids = append(ids, o.ref.String())
	}
	return ids
}

// selectShown returns the changes that the diff of a resource has. A leftover that it takes along
// is shown by its own step, which may run first. When a leftover may go, so may those that it takes
// along; for any other resource the step has to have said so.
func (r *resource) selectShown(m Manager, changes []packages.Change) []packages.Change {
	return slices.DeleteFunc(slices.Clone(changes), func(c packages.Change) bool {
		isDue, isLeaving := r.machine.leaving.Load(c.Name)
		return isLeaving && (r.isLeftover || isDue == true) && c.New == "" && !r.names(m, c.Name)
	})
}

// served is the work of a resource that the transaction of another one has done.
type served struct {
	by    string
	needs []need   // before that transaction
	steps []string // of its own packages
}

func (m *machine) findServed(ref model.Ref) (served, bool) {
	value, _ := m.doneBy.Load(ref)
	done, ok := value.(served)
	return done, ok
}

// listMarkedAhead returns the packages of a resource that one of its peers has marked.
func (r *resource) listMarkedAhead() []string {
	value, _ := r.machine.markedAhead.Load(r.ref)
	names, _ := value.([]string)
	return slices.Clone(names)
}

// presentVersion returns the version of a package, "" when at most its configuration is left.
func presentVersion(p packages.Package) string {
	if p.State < packages.Broken {
		return ""
	}
	return p.Version
}

// pinDependencies returns a transaction that installs new dependencies in their declared
// versions, not in the newest. When that is impossible it returns t, which judge refuses.
func (m *machine) pinDependencies(ctx context.Context, db *database, t transaction) transaction {
	pinned := t.request
	pinned.Install = slices.Clone(pinned.Install)
	for _, c := range t.changes {
		d := m.findDeclaration(c.Name)
		if d == nil || c.New == "" || d.accepts(db.manager, c.New) {
			continue
		}
		offers, err := db.offer(ctx, []string{c.Name}, nil)
		version, unknown := choose(db.manager, need{target: target{name: c.Name, version: d.ensure}}, offers[c.Name])
		if err != nil || unknown != nil {
			return t
		}
		pinned.Install = append(pinned.Install, packages.Target{Name: c.Name, Version: version, Arch: offers[c.Name].Arch[version]})
	}
	if len(pinned.Install) == len(t.request.Install) || len(pinned.Remove) > 0 {
		return t
	}
	changes, err := db.simulate(ctx, pinned)
	if err != nil {
		return t
	}
	return transaction{pinned, changes}
}
