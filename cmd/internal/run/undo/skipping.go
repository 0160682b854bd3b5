package undo

import (
	"errors"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Under `hold: release`, `settle undo` skips the runs that only built or tested, and rolls back the deployment before them.

// FindForUndo is like FindNext, but skips runs with nothing to restore if an earlier run has something. It does not skip the
// record of run, which the user has named.
func (s Store) FindForUndo(force bool, run string) (*Record, error) {
	next, err := s.findNext(force, false)
	if err != nil || next == nil || next.Run() == run || !next.FollowsReleaseRule() {
		return next, err
	}
	if earlier, err := s.findNext(force, true); err == nil && earlier != nil && earlier.canRestore() {
		return earlier, nil
	}
	return next, nil
}

// FollowsReleaseRule reports whether the manifest had `hold: release` in the record's last run, or in a run that `settle undo`
// has skipped to reach it.
func (r *Record) FollowsReleaseRule() bool { return r.rule == model.HoldRelease || len(r.skipped) > 0 }

// HasHoldKey reports whether the manifest had the key `hold` in the record's last run.
func (r *Record) HasHoldKey() bool { return r.rule != "" }

// HasOwnCommand reports whether one of ids is a recorded command that the manifest declares itself, outside a role.
func (r *Record) HasOwnCommand(ids []string) bool {
	return slices.ContainsFunc(r.steps, func(s *step) bool { return isCommand(s.ID) && len(s.Instances) == 0 && slices.Contains(ids, s.ID) })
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
