package pkg

import (
	"context"
	"errors"

	"github.com/settle-cm/settle/model"
)

// leftover is the removal of a package that settle has installed, and that no resource declares
// any more.
type leftover struct {
	*resource
	isStep bool
}

// remove returns the step for a leftover. Its proof is the name of the package manager. The steps
// of one run may take each other's packages along, as packages that are declared absent do.
func (m *machine) remove(l model.Leftover) model.Spec {
	r := &resource{machine: m, ensure: "absent", targets: []target{{name: l.Name}}, lockTimeout: defaultLockTimeout, isLeftover: true}
	r.ref = model.Ref{Type: "package", Name: l.Name + " (former)"} // a resource of the manifest may have the plain name
	if len(l.Proofs) > 0 {
		r.provider = l.Proofs[len(l.Proofs)-1]
	}
	if l.IsStep {
		m.resources = append(m.resources, r)
		m.leaving.Store(l.Name, false)
	}
	return leftover{r, l.IsStep}
}

// Check keeps a package that is held, or whose removal would take others along.
func (l leftover) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	if !l.isStep && !ask.SkipGuards { // a simulation would slow every run until it is pruned
		return l.checkPresence(ctx)
	}
	d, err := l.resource.Check(ctx, ask)
	if err == nil && d.Act && l.isStep {
		l.machine.leaving.Store(l.targets[0].name, true)
		db, _ := l.database() // Check has found it
		if l.describeRest(ctx, db.manager, &d); ask.Preview {
			l.foreseeDependents(ctx, db.manager, &d)
		}
	}
	if err == nil || ctx.Err() != nil {
		return d, err
	}
	if along, ok := errors.AsType[*removalError](err); ok {
		return model.Decision{Keep: "its removal would also remove " + model.ListPaths(along.names)}, nil
	}
	return model.Decision{Keep: err.Error()}, nil
}

// checkPresence decides only whether the package is still installed.
func (l leftover) checkPresence(ctx context.Context) (model.Decision, error) {
	db, err := l.database()
	if err != nil {
		return model.Decision{}, err
	}
	table, err := db.read(ctx, unknown)
	needs, held := l.needs(db.manager, table, nil)
	return model.Decision{Act: len(needs) > 0 || held != nil}, err
}
