package supervisor

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// A sticky hold stays if its fix is rolled back, or if a held resource or a dependent fails without `ignore_failure`.
// If the hold ended, reverting the fix would deploy the rolled-back release again.

const againFlagGiven = "--again was given"

// lift ends a hold in an unfiltered run with --again. It discards the hold at once, unless the hold is sticky, or the run skips it.
func (s *Supervisor) lift(found *undo.Hold) {
	h := newHoldState(found)
	switch {
	case s.skipsHold(found):
		h.isUnselected = true
		s.run.Alert(s.describeStickyHold(h))
	case found.IsSticky:
		h.endReason = againFlagGiven
	default:
		s.dropReportedHold(found)
		return
	}
	s.holds = append(s.holds, h)
}

// isRetrying reports whether --again or a higher `again` lets this run apply resources of the sticky hold h.
func (s *Supervisor) isRetrying(h *holdState) bool {
	return h.found.IsSticky && !h.isUnselected && (s.isAgainFor(h.found) || h.found.IsRetriedBy(s.run.Project.Whole))
}

// keepRetried returns the hold to store until a retry succeeds. It raises Hold.Again to the manifest's `again`, so that a
// timer does not repeat a failed fix.
func (s *Supervisor) keepRetried(h *holdState) *undo.Hold {
	kept := h.found.Clone()
	kept.RaiseAgain(s.run.Project.Whole.Again)
	return kept
}

// hasAppliedFix reports whether the retry of h has succeeded.
func (s *Supervisor) hasAppliedFix(ctx context.Context, h *holdState) bool {
	if ctx.Err() != nil || s.isVerificationDeferred || s.hasOutdatedHolds() {
		return false
	}
	// A higher `again` ends the whole hold, so the run must have applied every held change and removal.
	if h.found.IsRetriedBy(s.run.Project.Whole) && s.isPartlyUnapplied(h) {
		return false
	}
	return !slices.ContainsFunc(s.run.Walked.Results, func(o model.Result) bool { return o.Blocks() && h.found.Concerns(&o) })
}

// isKeptByDependent reports whether h is sticky, and a dependent of a held resource has failed. After such a failure, no held
// resource needs a change any more. So a run without a retry also keeps h until the dependent has had its refresh.
func (s *Supervisor) isKeptByDependent(h *holdState) bool {
	whole := s.run.Project.Whole
	switch {
	case !h.found.IsSticky:
		return false
	case h.found.HasFailedDependent(whole, s.run.Walked.Results):
		return true
	}
	return !s.isRetrying(h) && h.found.OwesRefresh(whole, model.Memory{Owed: s.listStillOwed()})
}

// listStillOwed returns the pending refreshes after this run. A plan expects each resource that it has reached to succeed.
func (s *Supervisor) listStillOwed() []model.OwedRefresh {
	if s.run.Journal != nil {
		return s.run.Journal.Memory().Owed
	}
	return slices.DeleteFunc(slices.Clone(s.run.Memory.Owed), func(owed model.OwedRefresh) bool {
		return slices.ContainsFunc(s.run.Walked.Results, func(o model.Result) bool {
			return o.ID == owed.ID && (o.Status.IsDue() || o.Status == model.Stable)
		})
	})
}

// finishRetries ends each sticky hold whose retry has succeeded. failures are the holds of this run's failed changes.
func (s *Supervisor) finishRetries(ctx context.Context, failures undo.Holds) error {
	if !slices.ContainsFunc(s.holds, s.isRetrying) {
		return nil
	}
	for _, h := range s.holds {
		if !s.isRetrying(h) {
			continue
		}
		h.hasPassedRetry = s.hasAppliedFix(ctx, h)
		if s.keep(h) == nil {
			s.reportEnd(h)
		} else {
			s.run.Alert(s.describeStickyHold(h))
		}
	}
	return s.saveHolds(ctx, failures)
}

func (s *Supervisor) describeStickyHold(h *holdState) (message, suggestion string) {
	return "the changes of run " + h.found.Run + " are still held",
		health.AdviseOnHold(new(h.found.Describe(h.found.ListHeld())), s.run.Rules.IsTask)
}

// saveAgain stores the manifest's `again` for a later `settle undo`. It is called before the first change, because a
// killed run can be rolled back too.
func (s *Supervisor) saveAgain() {
	again := s.run.Project.Whole.Again
	if s.run.Journal == nil || s.run.Undo == model.UndoNever && again == 0 {
		return
	}
	_ = s.run.Journal.SaveAgain(again) // a full disk must not block an apply that frees space; the next apply tries again
}
