package run

import (
	"errors"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// adviseUnchanged returns the end of the refusal for a taken lock, if an interactive command of the manifest holds the lock.
// Otherwise it returns "". m may be nil.
func adviseUnchanged(m *model.Manifest, err error) string {
	held, ok := errors.AsType[*journal.Held](err)
	if !ok || m == nil {
		return ""
	}
	for n := range m.Resources {
		r := &m.Resources[n]
		if !slices.Contains(held.Running, r.ID()) {
			continue
		}
		switch about := r.Spec.About(); {
		case !about.Surroundings.IsInteractive || r.Pair != nil:
		case about.Check:
			return "\n" + r.ID() + " keeps the lock: a server runs without the lock only if it is the last name given to settle task, " +
				"and is not inside a closes pair; see settle help interactive"
		default:
			return "\n" + r.ID() + " is interactive: a server or shell that changes nothing may have unchanged: true, " +
				"so that settle task runs it without the lock; a migration or deployment must not"
		}
	}
	return ""
}
