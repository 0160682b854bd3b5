package supervisor

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
)

// Unlike a run with --only, settle task can be rolled back, and leaves the holds of other resources alone. This file has
// the rules that differ.

// hasVerifiedTask reports whether a declared health check has passed for the recorded changes, and no passed check depends
// on a pending refresh. The caller then closes the undo record, although another refresh may be pending. If the record stayed
// open, rolling back a later bad release would also undo the good releases before it.
func (s *Supervisor) hasVerifiedTask(answers []verdict.Answer) (isVerified bool) {
	if !s.run.Rules.VerifiesSelection {
		return false
	}
	for i := range answers {
		a := &answers[i]
		if a.IsSign || a.Status() != model.CheckPassed {
			continue
		}
		if s.listAwaited(a) != nil {
			return false
		}
		hasAllCovered := s.run.SelectsCovered(a.ListUndone())
		if a.ListUndone() == nil {
			hasAllCovered = !s.leavesChangeInactive(s.run.Record())
		}
		isVerified = isVerified || hasAllCovered && s.run.Record().Concerns(undo.Order{Only: a.ListUndone(), IsAutomatic: true})
	}
	return isVerified
}

// leavesChangeInactive reports whether a restorable change in record owes a refresh that settle task has not selected.
// A check without `covers` then tests the previous process, so it cannot verify the record.
func (s *Supervisor) leavesChangeInactive(record *undo.Record) bool {
	isLeft := func(owed model.OwedRefresh) bool {
		isOfRecord := !owed.IsCleanup && slices.Contains(record.Runs, owed.Since)
		return isOfRecord && !s.isSelected(owed.ID) && record.CanRestore(undo.Order{Only: []string{owed.By}})
	}
	return s.run.Rules.VerifiesSelection && slices.ContainsFunc(s.run.Journal.Memory().Owed, isLeft)
}

// leavesUnverified reports whether settle task continues the undo record of an earlier run, such as a killed deployment,
// and has left out a health check for those changes. A later run then has to verify them against the same baseline.
func (s *Supervisor) leavesUnverified() bool {
	record := s.run.Record()
	if !s.run.Rules.VerifiesSelection || record.Runs[0] == s.run.Report().Run {
		return false
	}
	return slices.ContainsFunc(s.run.FindWhole().Checks, func(c model.Check) bool {
		return s.run.LeavesOut(&c) && record.Concerns(undo.Order{Only: c.ListUndone(), IsAutomatic: true})
	})
}

// listAwaited returns the subscribers, such as a reload, that are still owed a refresh by a resource that a covers. A
// dependency of such a resource counts too, unless it has `undo: skip`, because a rollback for a would include it.
// In an apply, only the refreshes of findSkippedRefreshes count.
func (s *Supervisor) listAwaited(a *verdict.Answer) (ids []string) {
	if s.run.Journal == nil || !s.run.Rules.VerifiesSelection && len(s.skippedRefreshes) == 0 {
		return nil
	}
	tested, memory := s.run.Project.Manifest, s.run.Journal.Memory()
	if len(a.Covers) > 0 {
		tested = model.Selection{Only: a.Covers}.Select(s.run.Project.Whole)
	}
	isTested := map[string]bool{}
	for n := range tested.Resources {
		r := &tested.Resources[n]
		isTested[r.ID()] = !r.SkipsUndo() || slices.Contains(a.Covers, r.ID())
	}
	isByCovered := func(owed model.OwedRefresh) bool {
		isRelevant := s.run.Rules.VerifiesSelection || s.skippedRefreshes[owed]
		return isRelevant && !owed.IsCleanup && isTested[owed.By]
	}
	for n := range s.run.Project.Whole.Resources {
		r := &s.run.Project.Whole.Resources[n]
		if r.Off == nil && slices.ContainsFunc(memory.OwedTo(r), isByCovered) {
			ids = append(ids, r.ID())
		}
	}
	return ids
}

// skipsHold reports whether settle task has selected none of the resources that hold blocks. The hold then stays as it is.
// Except after a lockout, the same is true for a run with --only or tags, and for a command with `on_request` in an apply.
func (s *Supervisor) skipsHold(hold *undo.Hold) bool {
	isPartial := s.run.Rules.KeepsOtherHolds
	if !hold.FollowsLockOut() && len(hold.Removals) == 0 {
		isPartial = isPartial || !s.run.Selection.SelectsAll()
		isUnrequested := func(r model.Resource) bool { return r.OnRequest && hold.HasChange(r.ID()) && !s.isSelected(r.ID()) }
		whole := s.run.Project.Whole
		hasUnrequested := slices.ContainsFunc(whole.Resources, isUnrequested) || hold.HasAbsentCall(whole)
		if hasUnrequested && !slices.ContainsFunc(hold.ListDeployed(), s.isSelected) {
			return true
		}
	}
	return isPartial && !slices.ContainsFunc(s.run.Project.Manifest.Resources, func(r model.Resource) bool { return hold.HasChange(r.ID()) })
}

// keepUnselected returns the part of a hold that settle task has not selected, or nil. Only a later run may end that part.
func (s *Supervisor) keepUnselected(h *holdState) *undo.Hold {
	if !s.run.Rules.KeepsOtherHolds {
		return nil
	}
	rest, selected := h.found.Clone(), s.run.Project.Manifest.ListIDs()
	maps.DeleteFunc(rest.Changes, func(id, _ string) bool { return selected[id] })
	if len(rest.ListHeld()) == 0 {
		return nil
	}
	return rest
}
