package undo

import "slices"

// IsRolledBack reports whether a finished rollback reverted all of the record's changes, ignoring each
// model.Reversal.Remainder, such as a migration. r may be nil.
func (r *Record) IsRolledBack() bool {
	if r == nil || r.ended == nil {
		return false
	}
	if r.begun != nil || r.hasFailed {
		return false
	}
	return !slices.ContainsFunc(r.listSteps(), r.isInPlace)
}

// isInPlace reports whether any change of a step is still on the machine.
func (r *Record) isInPlace(s *step) bool {
	staysWithoutItems := s.HasUndoFalse && len(s.Items) == 0
	isNotBack := func(n int) bool { return r.items[n].canRestore() }
	return staysWithoutItems || r.findIrreversible(s) != "" || slices.ContainsFunc(s.Items, isNotBack)
}
