package supervisor

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
)

// --again and a higher `again` retry held releases. If a release that `settle undo` has rolled back differs, the user means that
// fix, and the unchanged releases stay held. Otherwise the fix of one application would deploy the bad release of another.

// limitRetry finds the fixes that this run retries, and returns the stored holds with each such fix in a hold of its own.
func (s *Supervisor) limitRetry(ctx context.Context, stored undo.Holds) (all undo.Holds) {
	whole := s.run.Project.Whole
	for _, found := range stored {
		if !found.IsSticky || !s.run.Again && !found.IsRetriedBy(whole) {
			all = append(all, found)
			continue
		}
		s.planIfNeeded(ctx, found.Clone())
		var fixed, unchanged *undo.Hold
		s.useReviewInput(ctx, found, func(o undo.ReviewInput) { fixed, unchanged = found.SplitByFix(o) })
		if fixed == nil || !slices.ContainsFunc(fixed.ListDeployed(), s.isSelected) {
			all = append(all, found)
			continue
		}
		all, s.fixes = append(all, fixed), append(s.fixes, fixed)
		if unchanged != nil {
			all = append(all, unchanged)
		}
	}
	for _, found := range all {
		if s.isLeftOutOfRetry(found) {
			found.RaiseAgain(whole.Again)
		}
	}
	return all
}

// isLeftOutOfRetry reports whether this run retries only the fixes of other releases. Commands and other resources are judged
// apart, because an edited file is not the fix of a command.
func (s *Supervisor) isLeftOutOfRetry(hold *undo.Hold) (isLeftOut bool) {
	for _, fixed := range s.fixes {
		if hold == fixed || slices.ContainsFunc(hold.ListDeployed(), fixed.HasChange) {
			return false
		}
		isLeftOut = isLeftOut || fixed.HasCommand() == hold.HasCommand()
	}
	return isLeftOut && !hold.FollowsLockOut()
}

// isAgainFor reports whether the flag --again applies to a hold.
func (s *Supervisor) isAgainFor(hold *undo.Hold) bool {
	return s.run.Again && !s.isLeftOutOfRetry(hold)
}
