package supervisor

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// A rolled-back release is held whenever it is checked out, even if its stored hold has ended. Such a "revived" hold lasts for
// one run, and is not stored. See undo.RolledBack.

// rolledBack is the list of rolled-back releases, and this run's findings about them.
type rolledBack struct {
	all        undo.RolledBack
	checkedOut []*undo.Hold // the members of all whose release this run would build or deploy
	retried    []*undo.Hold // the members of checkedOut that this run may deploy again
}

// findCheckedOut sets the list of the rolled-back releases that are checked out. A release with an unread fact counts as
// checked out, so call findCheckedOut again after the facts are read.
func (s *Supervisor) findCheckedOut(ctx context.Context) {
	list := &s.rolledBack
	if list.checkedOut = nil; len(list.all) == 0 {
		return
	}
	selected := s.run.Project.Manifest.ListIDs()
	for _, old := range slices.Backward(list.all) {
		if !old.UsesAny(selected) {
			continue
		}
		s.useReviewInput(ctx, old, func(o undo.ReviewInput) {
			if old.IsCheckedOut(o) {
				list.checkedOut = append(list.checkedOut, old)
			}
		})
	}
}

// reviveHolds adds a hold for each rolled-back release that is checked out, unless another hold blocks it already, or this run
// may deploy it again.
func (s *Supervisor) reviveHolds(ctx context.Context) {
	s.findCheckedOut(ctx)
	s.rolledBack.retried = nil
	for _, old := range s.rolledBack.checkedOut {
		if !slices.ContainsFunc(old.ListDeployed(), s.isSelected) || !s.isAgainFor(old) && s.isHeldAlready(old) {
			continue
		}
		if h := s.revive(ctx, old); h != nil {
			s.addRevived(h)
		} else {
			s.rolledBack.retried = append(s.rolledBack.retried, old)
		}
	}
}

// addRevived adds a revived hold. It merges the releases of one rollback, so that the report has one line for them.
// If Facts.Unread is not empty, each release keeps its own hold, because ReviewWithFacts may end only some of the holds.
func (s *Supervisor) addRevived(h *holdState) {
	last, mayMerge := len(s.holds)-1, len(s.run.Project.Facts.Unread) == 0
	if mayMerge && last >= 0 && s.holds[last].isRevived && s.holds[last].found.Run == h.found.Run {
		maps.Copy(s.holds[last].stored.Changes, h.stored.Changes)
		return
	}
	s.holds = append(s.holds, h)
}

// revive returns the hold of a rolled-back release for this run, or nil if the run may deploy it again.
func (s *Supervisor) revive(ctx context.Context, old *undo.Hold) *holdState {
	var found *undo.Hold
	s.useCheckout(ctx, func(c *undo.Checkout) { found = old.Revive(c) })
	found.FillAgain(s.run.State().ReadAgain(), s.run.Project.Whole)
	if s.isLeftOutOfRetry(found) {
		found.RaiseAgain(s.run.Project.Whole.Again)
	} else if s.run.Again {
		return nil
	}
	s.planRollback(ctx, found)
	h := s.review(ctx, found)
	if !h.isInForce {
		return nil
	}
	h.isRevived = true
	return h
}

// planRollback plans all checked-out releases of the rollback that revived belongs to. Each plan loads the manifest again,
// and each independent file is a release, so a plan for each release would take quadratic time.
func (s *Supervisor) planRollback(ctx context.Context, revived *undo.Hold) {
	if revived.FollowsLockOut() || !revived.NeedsPlan(s.findings) {
		return
	}
	all := revived.Clone()
	s.useCheckout(ctx, func(c *undo.Checkout) {
		for _, old := range s.rolledBack.checkedOut {
			if old.Run == revived.Run {
				maps.Copy(all.Changes, old.Revive(c).Changes)
				maps.Copy(all.Undone, old.Undone)
			}
		}
	})
	s.planIfNeeded(ctx, all)
}

// isHeldAlready reports whether a hold that is in force blocks every command of old. If old has no command, it has to block
// every resource.
func (s *Supervisor) isHeldAlready(old *undo.Hold) bool {
	deployed := old.ListDeployed()
	return slices.ContainsFunc(s.holds, func(h *holdState) bool {
		return h.isInForce && !slices.ContainsFunc(deployed, func(id string) bool { return !h.stored.HasChange(id) })
	})
}

// saveRolledBack updates the list of rolled-back releases after the walk.
func (s *Supervisor) saveRolledBack(ctx context.Context) error {
	list := &s.rolledBack
	if s.run.Journal == nil || s.hasOutdatedHolds() {
		return nil
	}
	list.all = slices.DeleteFunc(list.all, func(old *undo.Hold) bool { return s.retire(ctx, old) })
	isChanged := len(list.checkedOut) > 0
	for _, old := range list.all {
		// An `again` that was raised for another release must not retry this release later.
		if slices.ContainsFunc(old.ListDeployed(), s.isSelected) && old.RaiseAgain(s.run.Project.Whole.Again) {
			isChanged = true
		}
	}
	if !isChanged {
		return nil
	}
	now := sync.OnceValue(func() undo.TrackedInputs { return s.hashInputs(ctx) })
	for _, old := range list.checkedOut {
		s.completeRelease(ctx, old, now)
	}
	return s.run.Journal.SaveRolledBack(list.all.Encode())
}

// retire reports whether a rolled-back release can be forgotten after this run. It may instead limit the release to its commit.
func (s *Supervisor) retire(ctx context.Context, old *undo.Hold) (isForgotten bool) {
	isRetried := slices.Contains(s.rolledBack.retried, old)
	switch {
	case !old.IsSticky:
		return isRetried || s.isIndistinct(old)
	case isRetried && s.hasApplied(old): // after settle undo, the retry has to succeed
		s.useCheckout(ctx, func(c *undo.Checkout) { isForgotten = !old.BindToCommit(c) })
	}
	return isForgotten
}

// isIndistinct reports whether old seems to be checked out, although the guards of its commands have found nothing to do. Its
// sources are then outside its release, so the release would match every later version too.
func (s *Supervisor) isIndistinct(old *undo.Hold) bool {
	isActive := func(id string) bool {
		return !slices.ContainsFunc(s.holds, func(h *holdState) bool { return slices.Contains(h.idle, id) })
	}
	return slices.Contains(s.rolledBack.checkedOut, old) && !old.HasSources() && !slices.ContainsFunc(old.ListDeployed(), isActive)
}

// hasApplied reports whether this run has applied each resource of a hold successfully, or has found it unchanged.
func (s *Supervisor) hasApplied(hold *undo.Hold) bool {
	return !slices.ContainsFunc(hold.ListChanged(), func(id string) bool {
		o := s.run.FindResult(id)
		return o == nil || !s.isSelected(id) || o.Status != model.Changed && o.Status != model.Stable
	})
}
