package supervisor

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/undo"
)

// --again and a higher `again` do not name a release. So they retry an unchanged release that `settle undo` has rolled back only
// if they cannot be meant for another release. Otherwise the fix of one application would deploy the bad release of another,
// and no health check would stop it.

// retryScope has the holds for which the user may have asked for a retry.
type retryScope struct {
	fixed      undo.Holds // the releases of `settle undo` that differ
	candidates undo.Holds // fixed, and the holds whose fix settle cannot see
}

// limitRetry sets s.retry, and returns the stored holds with each fixed release in a hold of its own.
func (s *Supervisor) limitRetry(ctx context.Context, stored undo.Holds) (all undo.Holds) {
	whole := s.run.Project.Whole
	for _, found := range stored {
		if s.run.Again || found.HasLowerAgain(whole) {
			all = append(all, s.addToRetry(ctx, found)...)
		} else {
			all = append(all, found)
		}
	}
	for _, found := range all {
		if s.isLeftOutOfRetry(found) {
			found.RaiseAgain(whole.Again)
		}
	}
	return all
}

// addToRetry adds the changed releases of found to s.retry, or all of found if its fix may be undetectable. It returns found,
// split into changed and unchanged releases.
func (s *Supervisor) addToRetry(ctx context.Context, found *undo.Hold) undo.Holds {
	isSelected := func(h *undo.Hold) bool { return h != nil && slices.ContainsFunc(h.ListDeployed(), s.isSelected) }
	var fixed, unchanged *undo.Hold
	if found.IsSticky {
		s.planIfNeeded(ctx, found.Clone())
		s.useReviewInput(ctx, found, func(o undo.ReviewInput) { fixed, unchanged = found.SplitByFix(o) })
	}
	if isSelected(fixed) {
		s.retry.fixed, s.retry.candidates = append(s.retry.fixed, fixed), append(s.retry.candidates, fixed)
		return slices.DeleteFunc(undo.Holds{fixed, unchanged}, func(h *undo.Hold) bool { return h == nil })
	}
	if isSelected(found) && found.MayHaveUnseenFix() {
		s.retry.candidates = append(s.retry.candidates, found)
	}
	return undo.Holds{found}
}

// isLeftOutOfRetry reports whether hold stays, because the retry may be meant for another release.
func (s *Supervisor) isLeftOutOfRetry(hold *undo.Hold) bool {
	if !hold.IsSticky || hold.FollowsLockOut() {
		return false
	}
	overlaps := func(other *undo.Hold) bool {
		return hold == other || slices.ContainsFunc(hold.ListDeployed(), other.HasChange)
	}
	isOther := func(other *undo.Hold) bool { return !overlaps(other) }
	return !slices.ContainsFunc(s.retry.fixed, overlaps) && slices.ContainsFunc(s.retry.candidates, isOther)
}

// isAgainFor reports whether the flag --again applies to a hold.
func (s *Supervisor) isAgainFor(hold *undo.Hold) bool {
	return s.run.Again && !s.isLeftOutOfRetry(hold)
}
