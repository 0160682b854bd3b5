package supervisor

import (
	"errors"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// chooseOpen returns the unverified undo record that this run continues, or nil. A run can continue only one record, so it
// closes the others, unless it leaves them alone. newest is the result of FindOpen.
func (s *Supervisor) chooseOpen(records undo.Store, newest *undo.Record) (chosen *undo.Record, err error) {
	for _, open := range records.ListOpen(newest) {
		if s.leavesAlone(open) {
			continue
		}
		if chosen == nil || !chosen.AwaitsVerification() && open.AwaitsVerification() {
			chosen, open = open, chosen
		}
		err = errors.Join(err, records.Close(open))
	}
	return chosen, err
}

// leavesAlone reports whether this run is a task or a filtered apply that can neither repeat, pin nor verify the changes of an open record.
func (s *Supervisor) leavesAlone(open *undo.Record) bool {
	touches := func(r model.Resource) bool {
		isHarmless := r.SkipsUndo() || r.IsGroup() || r.Spec.About().Check
		return len(r.Undo.Pins) > 0 || open.Involves(r.ID()) && !isHarmless ||
			open.Refreshes(r.ID()) && r.Undo.Refresh != nil
	}
	verifies := func(c model.Check) bool {
		if len(c.Covers) == 0 && s.leavesChangeInactive(open) {
			return false
		}
		return !s.run.LeavesOut(&c) && open.Concerns(undo.Order{Only: c.ListUndone(), IsAutomatic: true})
	}
	if s.run.IsWhole() || !open.AwaitsVerification() {
		return false
	}
	return !slices.ContainsFunc(s.run.Project.Manifest.Resources, touches) && !slices.ContainsFunc(s.run.Project.Whole.Checks, verifies)
}

// hasNothingToRestore reports whether this run is a task that can change nothing that a rollback would restore, such as a test.
func (s *Supervisor) hasNothingToRestore() bool {
	return s.run.Rules.VerifiesSelection && !slices.ContainsFunc(s.run.Project.Manifest.Resources, mayBeRestored)
}

// isRestorable reports whether a rollback can take back a change of r.
func isRestorable(r *model.Resource) bool {
	return r.Exec == nil && r.Type != model.FactType || r.HasUndoCommand()
}

// hasRestorableChange reports whether the walk has changed something that a rollback would restore.
func (s *Supervisor) hasRestorableChange() bool {
	w := s.run.Walked
	for n := range w.Results {
		if w.Results[n].Status == model.Changed && isRestorable(&w.Manifest.Resources[n]) {
			return true
		}
	}
	return false
}

// hasSucceeded reports whether the walk has applied all resources, and no health check has failed.
func (s *Supervisor) hasSucceeded() bool {
	blocks := func(o model.Result) bool { return o.Blocks() }
	return len(s.run.Walked.Results) > 0 && !slices.ContainsFunc(s.run.Walked.Results, blocks) && s.run.Report().CountFailedChecks() == 0
}
