package pkg

import (
	"context"
	"errors"
	"fmt"

	"github.com/settle-cm/settle/model"
)

// leftover is the removal of a package that settle has installed, and that no resource declares
// any more.
type leftover struct{ *resource }

// remove returns the step for a leftover. Its proof is the name of the package manager.
func (m *machine) remove(l model.Leftover) model.Spec {
	r := &resource{machine: m, ensure: "absent", targets: []target{{name: l.Name}}, lockTimeout: defaultLockTimeout, isLeftover: true}
	r.ref = model.Ref{Type: "package", Name: l.Name}
	if len(l.Proofs) > 0 {
		r.provider = l.Proofs[len(l.Proofs)-1]
	}
	return leftover{r}
}

// Check keeps a package that is held, or whose removal would take others along.
func (l leftover) Check(ctx context.Context, ask model.Ask) (model.Decision, error) {
	if ref, ok := l.machine.inSources.Load(l.targets[0].name); ok {
		return model.Decision{Keep: fmt.Sprintf("the source of %s holds it", ref)}, nil
	}
	d, err := l.resource.Check(ctx, ask)
	switch {
	case err == nil && d.Act:
		l.machine.leaving.Store(l.targets[0].name, true)
	case err != nil && ctx.Err() == nil:
		if along, ok := errors.AsType[*removalError](err); ok {
			return model.Decision{Keep: "its removal would also remove " + model.ListPaths(along.names)}, nil
		}
		return model.Decision{Keep: err.Error()}, nil
	}
	return d, err
}
