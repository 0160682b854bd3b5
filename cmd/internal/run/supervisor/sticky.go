package supervisor

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
)

// A sticky hold must outlast an attempt to apply its fix that does not succeed. Otherwise reverting that fix would deploy the
// rolled-back release again.

const againFlagGiven = "--again was given"

// liftAll returns the hold states for an unfiltered run with --again, which discards all but the sticky holds at once.
func liftAll(all undo.Holds) (lifted holdStates) {
	for _, found := range all {
		if found.IsSticky {
			lifted = append(lifted, &holdState{found: found, stored: found.Clone(), endReason: againFlagGiven, removals: map[dueRemoval]bool{}})
		}
	}
	return lifted
}

// isRetrying reports whether --again or a higher `again` lets this run apply resources of the sticky hold h.
func (s *Supervisor) isRetrying(h *holdState) bool {
	return h.found.IsSticky && (s.run.Again || h.found.IsRetriedBy(s.run.Project.Whole))
}

// hasFailedRetry reports whether this run retried the sticky hold h, and failed or skipped one of its resources.
func (s *Supervisor) hasFailedRetry(h *holdState) bool {
	return s.isRetrying(h) && slices.ContainsFunc(h.found.ListHeld(), func(id string) bool {
		o := s.run.FindResult(id)
		return o != nil && o.Blocks()
	})
}

// saveAgain stores the manifest's `again` for a later `settle undo --sticky`. It is called before the first change, because a
// killed run can be rolled back too.
func (s *Supervisor) saveAgain() {
	again := s.run.Project.Whole.Again
	if s.run.Journal == nil || s.run.Undo == model.UndoNever && again == 0 {
		return
	}
	_ = s.run.Journal.SaveAgain(again) // a full disk must not block an apply that frees space; the next apply tries again
}
