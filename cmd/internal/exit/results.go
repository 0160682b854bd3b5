package exit

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/model"
)

// StoppedShort reports whether any resource was interrupted or not reached. It is false if a signal arrived after the last
// resource.
func StoppedShort(results []model.Result) bool {
	return slices.ContainsFunc(results, func(r model.Result) bool { return r.Status == model.Interrupted || r.Status == model.NotReached })
}

// AllDenied reports whether at least one resource failed and all failures were due to missing permissions. Ignored failures
// do not count.
func AllDenied(results []model.Result) bool {
	denied := false
	for i := range results {
		switch r := &results[i]; {
		case r.Status == model.Interrupted, r.Status == model.Failed && !r.Ignored && !r.NotPermitted:
			return false
		case r.Status == model.Failed && !r.Ignored:
			denied = true
		}
	}
	return denied
}

// RefuseForbiddenGuards refuses a plan if this user lacks permission to run a guard (`onlyif` or `unless`). Otherwise it
// returns nil.
func RefuseForbiddenGuards(results []model.Result, reports []model.ResourceReport) *Refusal {
	for i := range results {
		if r := &reports[i]; results[i].NotPermitted {
			return Refuse(Denied, "%s: %s: %s", r.Pos, r.ID, r.Reason)
		}
	}
	return nil
}

// HasFinished reports whether a run has done all that it could: it has succeeded, or only unmet differences remain.
func HasFinished(r *model.Report) bool { return IsSuccess(r.ExitCode) || r.IsOnlyUnmet() }

// failsChecks reports whether the run counts as failed because of a health check, a rollback or an undo hold. A failed
// health check does not fail a plan with pending changes, which may fix it.
func failsChecks(r *model.Report) bool {
	switch {
	case r == nil:
		return false
	case mode.Parse(r.Mode) != mode.Apply:
		return r.CountFailedChecks() > 0 && r.Pending() == 0
	}
	needsForce := r.Undo != nil && slices.ContainsFunc(r.Undo.Stayed, func(s model.Stayed) bool { return s.NeedsForce })
	return r.CountFailedChecks() > 0 || r.Held != nil || r.IsUndone() || needsForce
}
