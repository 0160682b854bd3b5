package supervisor

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
)

// --again and a higher `again` retry held releases. If a held release differs, the user means that fix, and the unchanged
// releases stay held. Otherwise the fix of one application would deploy the bad release of another.

// limitRetry finds the fixes that this run retries, and returns the stored holds with each such fix in a hold of its own.
func (s *Supervisor) limitRetry(ctx context.Context, stored undo.Holds) (all undo.Holds) {
	whole := s.run.Project.Whole
	for _, found := range stored {
		if found.FollowsLockOut() && !found.IsSticky || !s.run.Again && !found.HasLowerAgain(whole) {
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

// isLeftOutOfRetry reports whether this run retries only the fixes of other releases.
func (s *Supervisor) isLeftOutOfRetry(hold *undo.Hold) bool {
	isFix := func(fixed *undo.Hold) bool {
		return hold == fixed || slices.ContainsFunc(hold.ListDeployed(), fixed.HasChange)
	}
	return len(s.fixes) > 0 && !slices.ContainsFunc(s.fixes, isFix) && !hold.FollowsLockOut()
}

// isAgainFor reports whether the flag --again applies to a hold.
func (s *Supervisor) isAgainFor(hold *undo.Hold) bool {
	return s.run.Again && !s.isLeftOutOfRetry(hold)
}
