package supervisor

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
)

// If a failure has stopped a command, a health check may fail only because the release is incomplete. The hold of that
// rollback must not block the complete release. It must also not let a timer repeat the incomplete release. So it blocks
// nothing until the same resource has failed again. If the held changes come before that failure and are rolled back a second
// time, they may be its cause, and get an ordinary hold.

// findStoppingFailure returns the value for order.StoppedBy.
func (s *Supervisor) findStoppingFailure(order *undo.Order) string {
	isCovered := map[string]bool{}
	for _, id := range order.Only {
		isCovered[id] = true
	}
	for n := range s.run.Walked.Results {
		o := &s.run.Walked.Results[n]
		if !o.IsStopped || order.Only != nil && !isCovered[o.ID] {
			continue
		}
		if s.followsChange(o.RootCause) || s.hasRetriedDespite(o.RootCause) {
			return ""
		}
		return o.RootCause
	}
	return ""
}

// followsChange reports whether the failed resource or one of its dependencies has a change to roll back. The release has then
// failed its own test.
func (s *Supervisor) followsChange(failure string) bool {
	upstream := model.Selection{Only: []string{failure}}.Select(s.run.Project.Whole)
	only := slices.AppendSeq([]string{failure}, maps.Keys(upstream.ListIDs()))
	return s.run.Record().CanRestore(undo.Order{Only: only, IsAutomatic: true})
}

// hasRetriedDespite reports whether this run has repeated a change that was rolled back after the same failure.
func (s *Supervisor) hasRetriedDespite(failure string) bool {
	return slices.ContainsFunc(s.holds, func(h *holdState) bool {
		return h.awaited == failure && slices.ContainsFunc(s.run.Walked.Results, func(o model.Result) bool {
			return o.Acted && h.found.Concerns(&o)
		})
	})
}

// awaitFailure suspends a hold in force that follows an incomplete run.
func (h *holdState) awaitFailure() {
	if id := h.stored.FindStoppingFailure(); h.isInForce && id != "" {
		h.awaited, h.isInForce = id, false
		h.endReason = "that run was incomplete after the failure of " + id
	}
}

// noteResult makes each suspended hold block its resources, if o repeats the failure that the hold awaits.
func (hs *holdStates) noteResult(o *model.Result) {
	for _, h := range *hs {
		if h.awaited == o.ID && o.Blocks() {
			h.hasFailedAgain.Store(true)
		}
	}
}

// isBlocking reports whether the hold blocks its resources at this point of the walk.
func (h *holdState) isBlocking() bool { return h.isInForce || h.hasFailedAgain.Load() }

// resumeHolds keeps each suspended hold that has blocked a resource. Call it after the walk.
func (s *Supervisor) resumeHolds() {
	for _, h := range s.holds {
		if h.awaited != "" && len(h.skipped) > 0 {
			h.isInForce, h.endReason = true, ""
			s.noteIncomplete(h.awaited)
		}
	}
}

func (s *Supervisor) noteIncomplete(failure string) {
	s.run.Alert("the rolled-back run was incomplete, because "+failure+" has failed",
		"correct that failure and apply; the hold then ends by itself")
}
