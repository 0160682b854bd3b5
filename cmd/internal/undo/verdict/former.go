package verdict

import (
	"context"

	"github.com/settle-cm/settle/model"
)

// A deployment may also edit its health check, such as the URL path. The new version then fails before the run, and could
// never show a regression. So the check also counts as regressed if its previous version passed before the run, and both
// versions fail afterwards.

// formerPrefix plus a check's id is the key in Before that marks its previous version as passed.
const formerPrefix = "former "

// runPreviousVersions runs the previous version of each edited check that fails before the run.
func (j *Judge) runPreviousVersions(ctx context.Context) {
	for _, a := range j.answers {
		if a.IsSign || a.Status() != model.CheckFailed {
			continue
		}
		if former := j.opts.FindPreviousVersion(a.Check); former != nil && j.passes(ctx, a.Check, former) {
			j.before[formerPrefix+a.ID] = true
		}
	}
}

// IsEdited reports whether an edited check passed before the run only in its previous version.
func (j *Judge) IsEdited(id string) bool { return j.before[formerPrefix+id] }

// runPreviousVersion sets a.Former by running the previous version of an edited check that failed.
func (j *Judge) runPreviousVersion(ctx context.Context, a *Answer) {
	a.Former = model.CheckUnasked
	if a.Err == nil || !j.IsEdited(a.ID) || !j.run.HasAutoUndo() {
		return
	}
	former := j.opts.FindPreviousVersion(a.Check)
	if former == nil {
		return
	}
	a.Former = model.CheckPassed
	if !j.passes(ctx, a.Check, former) {
		a.Former = model.CheckFailed
	}
}
