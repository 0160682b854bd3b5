package walk

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
)

// The report has one result per resource. So a purge's result is merged into its directory's result, and a result of the
// second traversal into the result of the first.

// mergePurges returns w.Decisions with each purge merged into the result of its directory.
func (w *Walk) mergePurges() []model.Result {
	reported := len(w.Schedule.ListReported())
	if reported == len(w.Decisions) {
		return w.Decisions
	}
	results := slices.Clone(w.Decisions[:reported])
	for n := reported; n < len(w.Decisions); n++ {
		dir := w.Schedule.RemovalAt(n).Dir
		results[dir] = mergePurge(results[dir], &w.Decisions[n])
		if w.resultOf(dir) != nil && w.resultOf(n) == nil { // the pass stopped between the directory and its purge
			w.opts.Engine.Watch.Finished(dir, &results[dir])
		}
	}
	return results
}

// mergePurge combines the results of a directory and its purge.
func mergePurge(dir model.Result, purge *model.Result) model.Result {
	dir.Messages = slices.Concat(dir.Messages, purge.Messages)
	dir.CheckDuration += purge.CheckDuration
	switch {
	case dir.Blocks() || hasFailed(&dir):
		return dir
	case purge.Status == model.Skipped && dir.Status == model.Stable:
		dir.Status = model.Skipped
		dir.Reason = purge.Reason
		dir.RootCause = purge.RootCause
		return dir
	case isIdle(purge):
		return dir
	}
	merged := *purge
	merged.ID = dir.ID
	merged.Messages = dir.Messages
	merged.Unmet = dir.Unmet
	merged.Guards = dir.Guards
	merged.CheckDuration = dir.CheckDuration
	if dir.Status == model.Stable {
		return merged
	}
	merged.Causes = slices.Concat(dir.Causes, purge.Causes)
	merged.Diff = dir.Diff + purge.Diff
	merged.Output = dir.Output + purge.Output
	merged.Duration += dir.Duration
	if !purge.Blocks() && !hasFailed(purge) {
		merged.Status = dir.Status
		merged.Reason = dir.Reason + "; " + purge.Reason
	}
	return merged
}

// isIdle reports whether a purge did nothing or, in a plan, has nothing to do.
func isIdle(purge *model.Result) bool {
	switch purge.Status {
	case model.Stable, model.Skipped, model.NotReached:
		return true
	case model.MayRun:
		return !purge.Pending
	}
	return false
}

// mergeSecondResult merges node n's result from the second traversal into w.Decisions, if the node was applied or did not
// succeed. It reports whether the decision changed.
func (w *Walk) mergeSecondResult(n int, second *model.Result) bool {
	first := w.Decisions[n]
	if second.Status == model.Stable && !second.Acted {
		return false
	}
	if second.Status == model.Skipped && first.Acted {
		return false
	}
	merged := *second
	merged.Attempts += first.Attempts
	merged.Duration += first.Duration
	merged.CheckDuration += first.CheckDuration
	merged.Diff = first.Diff + second.Diff
	merged.Output = first.Output + second.Output
	if w.kindOf(n) == schedule.KindPurge {
		merged.Causes = slices.Concat(first.Causes, second.Causes)
	}
	if merged.Status == model.Stable && first.Status == model.Changed {
		merged.Status = model.Changed
	}
	if w.guards.due[n] {
		merged.Note("a removal has changed the answer of its guard")
	}
	if note := w.secondNotes[n]; note != "" {
		merged.Note(note)
	}
	w.Decisions[n] = merged
	return true
}
