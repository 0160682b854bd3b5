package supervisor

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// holdStates are all stored undo holds. An unfiltered apply with --again lacks the holds that it discards; see lift.
type holdStates []*holdState

func (hs *holdStates) isInForce() bool {
	return slices.ContainsFunc(*hs, func(h *holdState) bool { return h.isInForce })
}

// findHolds reads the stored undo holds and the rolled-back releases, and decides which still apply.
func (s *Supervisor) findHolds(ctx context.Context) error {
	all, whole := undo.DecodeHolds(s.run.State().ReadHold()), s.run.Project.Whole
	for _, found := range all {
		found.FillAgain(s.run.State().ReadAgain(), whole)
		if found.IsSticky {
			s.useCheckout(ctx, found.FollowDefaults)
		}
		found.FollowRenames(whole)
	}
	all = s.limitRetry(ctx, all)
	for _, found := range all {
		if s.isAgainFor(found) && s.run.Selection.SelectsAll() {
			s.lift(found)
		} else {
			s.holds = append(s.holds, s.review(ctx, found))
			s.run.HasLockOutHold = s.run.HasLockOutHold || found.IsOfLockOut
		}
	}
	s.rolledBack.all = undo.DecodeRolledBack(s.run.State().ReadRolledBack())
	s.reviveHolds(ctx)
	s.hasReviewed = true
	return s.oweRetries(all)
}

// NoteRemoval records how each undo hold treats a pending removal.
func (s *Supervisor) NoteRemoval(ctx context.Context, left model.Object, checked *model.Result) {
	for _, h := range s.holds {
		h.noteRemoval(ctx, left, checked)
	}
}

// FindHoldReason returns the reason why an undo hold blocks a resource or a removal, or "".
func (s *Supervisor) FindHoldReason(r *model.Resource) (reason string) {
	for _, h := range s.holds { // no early exit: each hold records what it skips
		if own := h.skip(r); own != "" && (reason == "" || h.isHeld(r)) {
			reason = own
		}
	}
	return reason
}

// IsRemovalHeld reports whether the removal with this id would repeat a rolled-back change.
func (s *Supervisor) IsRemovalHeld(id string) bool {
	return slices.ContainsFunc(s.holds, func(h *holdState) bool { return h.isRemovalHeld(id) })
}

// IsHeldUntilLoginTest reports whether a resource is held after a lockout that this run could not detect. The resource is skipped
// until a run can, such as an apply over ssh.
func (s *Supervisor) IsHeldUntilLoginTest(id string) bool {
	return slices.ContainsFunc(s.holds, func(h *holdState) bool { return h.strict != nil && h.isInForce && h.stored.HasChange(id) })
}

// reportHolds adds the ended holds and the skipped resources to the report, with advice for holds that this run cannot end.
func (s *Supervisor) reportHolds() {
	var held []model.SingleHold
	isExplained := false
	hasEnded := map[string]bool{} // by run, which can have one hold for a failure and one for a rollback
	for _, h := range s.holds {
		switch {
		case h.isUnselected, h.isRevived:
		case s.isRetrying(h): // see finishRetries
		case s.keep(h) == nil:
			if !hasEnded[h.found.Run] {
				s.reportEnd(h)
			}
			hasEnded[h.found.Run] = true
		case h.stored.IsSticky && len(h.skipped) == 0: // otherwise Report.Held has the advice
			s.run.Note(s.describeStickyHold(h))
		}
		if len(h.skipped) == 0 {
			continue
		}
		held = append(held, h.stored.Describe(h.skipped))
		if h.strict != nil && !isExplained {
			s.run.Note(h.strict.Explain())
			isExplained = true
		}
	}
	s.run.Report().Held = model.JoinHolds(held)
	if slices.ContainsFunc(s.holds, func(h *holdState) bool { return len(h.skipped) > 0 && s.isLeftOutOfRetry(h.found) }) {
		s.run.Alert("an unchanged release that settle undo has rolled back stays held, because this retry may be meant for another release",
			"select it with --only or as a task, and give --again; in a job, edit its declaration and raise again")
	}
}

// dropReportedHold takes a hold that has ended out of the report of the rollback that this run has resumed.
func (s *Supervisor) dropReportedHold(ended *undo.Hold) {
	if s.resumed != nil {
		s.resumed.Held = slices.DeleteFunc(s.resumed.Held, ended.HasChange)
	}
}

func (s *Supervisor) reportEnd(h *holdState) {
	s.dropReportedHold(h.found)
	subject := "the hold of run " + h.found.Run
	staysOfSameRun := func(other *holdState) bool {
		return other.found.Run == h.found.Run && (len(other.skipped) > 0 || s.isLeftOutOfRetry(other.found))
	}
	if slices.ContainsFunc(s.holds, staysOfSameRun) {
		subject = "the hold of " + model.ListPaths(h.found.ListHeld())
	}
	s.run.Alert(subject+" ends, because "+cmp.Or(h.endReason, "none of its changes is due"), "")
}

// hasOutdatedHolds reports whether a rollback has stored the holds and the rolled-back releases since findHolds read them.
func (s *Supervisor) hasOutdatedHolds() bool { return s.run.Report().Undo != s.resumed }

// saveHolds stores the undo holds that have not ended, followed by added.
func (s *Supervisor) saveHolds(ctx context.Context, added undo.Holds) error {
	if s.run.Journal == nil || s.hasOutdatedHolds() {
		return nil
	}
	var kept undo.Holds
	now := sync.OnceValue(func() undo.TrackedInputs { return s.hashInputs(ctx) })
	for _, h := range s.holds {
		hold := s.keep(h)
		if hold == nil {
			continue
		}
		if hold.EndsByRelease() {
			s.completeRelease(ctx, hold, now)
		}
		s.noteSuccessfulCalls(hold)
		kept = append(kept, hold)
	}
	return s.run.Journal.SaveHold(append(kept, added...).Encode())
}

// noteSuccessfulCalls passes each call of a task with `vars` that has succeeded in this run to undo.Hold.NoteSuccess.
func (s *Supervisor) noteSuccessfulCalls(hold *undo.Hold) {
	for n := range s.run.Project.Manifest.Resources {
		r := &s.run.Project.Manifest.Resources[n]
		if r.Signature() == nil {
			continue
		}
		if o := s.run.FindResult(r.ID()); o != nil && o.Acted && (o.Status == model.Changed || o.Status == model.Stable) {
			hold.NoteSuccess(r)
		}
	}
}

// holdFailures creates and stores a hold for each failed change that must not be retried, such as a migration.
func (s *Supervisor) holdFailures(ctx context.Context) (added undo.Holds, err error) {
	for n := range s.run.Project.Manifest.Resources {
		if o := &s.run.Walked.Decisions[n]; o.Holds && s.run.Journal != nil {
			var hold *undo.Hold
			s.useCheckout(ctx, func(c *undo.Checkout) {
				hold = undo.NewFailureHold(s.run.Report().Run, c, &s.run.Walked.Manifest.Resources[n], o)
			})
			hold.Running = undo.ListRunning(s.judge.Before())
			hold.OverlapsEarlierHold = len(s.holds) > 0
			added = append(added, hold)
			s.run.Note(o.ID+" is now held, so that no later apply repeats this failure",
				health.AdviseOnHold(new(hold.Describe(nil)), s.run.Rules.IsTask))
		}
	}
	if len(added) == 0 {
		return nil, nil
	}
	return added, s.run.Journal.SaveHold(append(undo.DecodeHolds(s.run.State().ReadHold()), added...).Encode())
}
