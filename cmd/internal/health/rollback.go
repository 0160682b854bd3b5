package health

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Rollback is the outcome of an undo, from which Update derives the health checks to store.
type Rollback struct {
	Runs []string // ids of the runs that were undone together
	// Restored and Left are the sets of the resources and role instances with a change that was rolled back, and with a
	// change that is still in place. An id can be in both.
	Restored, Left map[string]bool
}

// Update returns the health checks to store after the undo, given the checks from before the undone run and the current
// checks. A check is not rolled back if it tests a change that is still in place. Each of the three may be nil.
func (r *Rollback) Update(before, current *Questions) *Questions {
	if len(r.Restored) == 0 || current == nil {
		return cmp.Or(current, before)
	}
	next := &Questions{Name: current.Name}
	for _, q := range current.Questions {
		if testsAny(q, r.Left) || !before.Has(q.ID) && r.keepsAdded(q, current.addedBy[q.ID]) {
			next.copyFrom(current, q)
		}
	}
	if before == nil && len(next.Questions) == 0 {
		return nil
	}
	for _, q := range cmp.Or(before, &Questions{}).Questions {
		if !next.Has(q.ID) && (current.Has(q.ID) || !testsAny(q, r.Left)) {
			next.copyFrom(before, q)
		}
	}
	slices.SortFunc(next.Questions, func(p, q model.Question) int { return strings.Compare(p.ID, q.ID) })
	return next
}

// testsAny reports whether q belongs to one of the resources, or covers one.
func testsAny(q model.Question, ids map[string]bool) bool {
	return ids[q.ID] || slices.ContainsFunc(q.Causes, func(id string) bool { return ids[id] })
}

// keepsAdded reports whether a check that did not exist before the undone run stays. After a partial undo it stays unless it
// tests a restored resource, because it may test any other change.
func (r *Rollback) keepsAdded(q model.Question, addedBy string) bool {
	return r.isOfAnotherRun(q, addedBy) || len(r.Left) > 0 && !testsAny(q, r.Restored)
}

// isOfAnotherRun reports whether q was added by a run that this undo does not roll back. The built-in check of a
// restored resource does not count, because the undo may have stopped that service.
func (r *Rollback) isOfAnotherRun(q model.Question, addedBy string) bool {
	return addedBy != "" && !slices.Contains(r.Runs, addedBy) && !r.Restored[q.ID]
}

// copyFrom adds the check q of source to s, with the digests of the secrets that q may print. The salts differ only if
// an apply in between stored no digests. The digests that were copied first are then kept.
func (s *Questions) copyFrom(source *Questions, q model.Question) {
	s.Questions = append(s.Questions, q)
	s.setAddedBy(q.ID, source.addedBy[q.ID])
	switch s.Secrets.Salt {
	case "":
		s.Secrets = SecretDigests{Salt: source.Secrets.Salt, Lengths: maps.Clone(source.Secrets.Lengths)}
	case source.Secrets.Salt:
		for sum, length := range source.Secrets.Lengths {
			s.Secrets.Lengths[sum] = max(s.Secrets.Lengths[sum], length)
		}
	}
}
