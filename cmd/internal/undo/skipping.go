package undo

import (
	"errors"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// `settle undo` skips the runs that only built or tested, and rolls back the deployment before them.

// FindForUndo is like FindNext, but skips runs with nothing to restore if an earlier run has something. It does not skip the
// record of run, which the user has named. It also skips the runs in accessOnly, which changed nothing but access.
func (s Store) FindForUndo(force bool, run string, accessOnly []string) (*Record, error) {
	next, err := s.findNext(force, false, accessOnly)
	if err != nil || next == nil || next.Run() == run {
		return next, err
	}
	if earlier, err := s.findNext(force, true, accessOnly); err == nil && earlier != nil && earlier.canRestore() {
		return earlier, nil
	}
	return next, nil
}

// maySkip reports whether `settle undo` may skip r. hasNewRun is set if r or a newer record has never been skipped.
func (r *Record) maySkip(hasNewRun bool) bool {
	// A script may call undo once for the test, and once for the release. The second call must not go back any further.
	if r.wasSkipped && !hasNewRun || r.ended != nil || r.hasLeftSomething() || r.canRestore() {
		return false
	}
	// After a failed or held apply, `settle apply || settle undo` must not roll back the good release.
	return r.hasNothingToRestore || r.hasSucceeded && !slices.ContainsFunc(r.listSteps(), func(s *step) bool { return s.HasUndoFalse })
}

// ListSkipped returns the ids of the newer runs that FindForUndo has skipped to reach r.
func (r *Record) ListSkipped() (runs []string) {
	for _, skipped := range r.skipped {
		runs = append(runs, skipped.Run())
	}
	return runs
}

// MarkSkipped notes in the records of ListSkipped that an undo has skipped them.
func (r *Record) MarkSkipped() (err error) {
	for _, skipped := range r.skipped {
		if !skipped.wasSkipped {
			err = errors.Join(err, skipped.add(&entry{IsSkipped: true}, true))
			skipped.log.release()
		}
	}
	return err
}

// ListFailedBefore returns the ids of the declared health checks that did not pass before the record's first change.
func (r *Record) ListFailedBefore() (ids []string) {
	for id, hasPassed := range r.baseline {
		isDeclared := strings.HasPrefix(id, model.CheckPrefix) && !strings.HasPrefix(id, model.CheckPrefix+"settle/")
		if isDeclared && !hasPassed {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}
