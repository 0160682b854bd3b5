package scope

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
)

// Walked is what the last pass of a run has done.
type Walked struct {
	Manifest  *model.Manifest // the selected resources, and then the removals
	Decisions []model.Result  // one for each resource of Manifest
	Results   []model.Result  // the same as a report has them: a purge is a part of its directory
	// WithFacts is the whole manifest with the facts that only its checks have waited for. It may be nil.
	WithFacts *model.Manifest
}

// NeedsReversal reports whether a check has to say how its change is taken back. A plan asks that too.
func (r *Run) NeedsReversal() bool { return r.Undo != model.UndoNever }

// Undoes reports whether the run takes itself back when it has made the machine worse.
func (r *Run) Undoes() bool { return r.Undo == model.UndoAuto && r.Recorder != nil }

// Record returns the record for an undo. It is nil before the first change, unless an earlier run has passed its own.
func (r *Run) Record() *undo.Record { return r.Recorder.Record() }

// NeedsVerdict reports whether this run has changed something, or an earlier one that was stopped.
func (r *Run) NeedsVerdict() bool {
	record := r.Record()
	return record.HasChanged() && record.Verdict == undo.VerdictNone
}

// FindResult returns the result of a declared resource, or nil when it is not part of the run.
func (r *Run) FindResult(id string) *model.Result {
	declared := r.Walked.Results[:len(r.Project.Manifest.Resources)]
	if at := slices.IndexFunc(declared, func(o model.Result) bool { return o.ID == id }); at >= 0 {
		return &declared[at]
	}
	return nil
}

// NoteRefreshed remembers that a resource has taken a refresh. Any goroutine may call it.
func (r *Run) NoteRefreshed(id string) { r.refreshed.Store(id, true) }

// IsRefreshed reports whether a resource has taken a refresh. Only a run that undoes knows that.
func (r *Run) IsRefreshed(id string) bool {
	_, isRefreshed := r.refreshed.Load(id)
	return isRefreshed
}

// ListPostponed returns the resources that the recorded changes owe a refresh, and that the run has not tried.
func (r *Run) ListPostponed() (ids []string) {
	for _, owed := range r.Journal.Memory().Owed {
		isOfRecord := slices.Contains(r.Record().Runs, owed.Since)
		if isOfRecord && !slices.Contains(ids, owed.ID) && r.isUntried(owed.ID) {
			ids = append(ids, owed.ID)
		}
	}
	return ids
}

// isUntried reports whether a declared resource was not selected, or was skipped.
func (r *Run) isUntried(id string) bool {
	o := r.FindResult(id)
	if o == nil {
		return r.Project.Whole.ListIDs()[id]
	}
	return o.Blocks() && o.Status != model.Failed
}
