package supervisor

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// The guard of a held command may compare the build with the live release. Before the walk, the build output still belongs to
// the rolled-back release. So the guard runs again when the walk reaches the command.

// PassIfIdle reports whether r is a held command whose guard finds nothing to do. check runs the command's Check. The command
// then counts as unchanged.
func (s *Supervisor) PassIfIdle(r *model.Resource, check func() *model.Result) bool {
	if r.Exec == nil {
		return false
	}
	holds := slices.DeleteFunc(slices.Clone(s.holds), func(h *holdState) bool { return !h.isHeld(r) })
	ignoresGuards := func(h *holdState) bool { return h.stored.IsSticky || h.strict != nil || h.isUnselected }
	if len(holds) == 0 || slices.ContainsFunc(holds, ignoresGuards) {
		return false
	}
	if o := check(); o.Status != model.Stable || !model.HasCause(o.Causes, model.CauseGuard) {
		return false
	}
	for _, h := range holds {
		h.mu.Lock()
		h.idle = append(h.idle, r.ID())
		h.skipped = slices.DeleteFunc(h.skipped, func(id string) bool { return id == r.ID() })
		h.mu.Unlock()
	}
	return true
}

// dropIdle removes the commands that PassIfIdle has passed from their holds. Call it after the walk.
func (s *Supervisor) dropIdle() {
	for _, h := range s.holds {
		for _, id := range h.idle {
			if !slices.Contains(h.skipped, id) {
				delete(h.stored.Changes, id)
			}
		}
	}
}
