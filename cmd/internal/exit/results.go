package exit

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/model"
)

// StoppedShort reports whether a resource was not finished. A signal that arrives after
// the last resource stops nothing.
func StoppedShort(results []model.Result) bool {
	return slices.ContainsFunc(results, func(r model.Result) bool { return r.Status == model.Interrupted || r.Status == model.NotReached })
}

// AllDenied reports whether a resource failed, and every failed one needs rights that
// settle does not have. Ignored failures do not count.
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

// RefuseForbiddenGuards refuses a plan with guards that this user may not run. It
// returns nil without such a guard.
func RefuseForbiddenGuards(results []model.Result, reports []model.ResourceReport) *Refusal {
	for i := range results {
		if r := &reports[i]; results[i].NotPermitted {
			return Refuse(Denied, "%s: %s: %s", r.Pos, r.ID, r.Reason)
		}
	}
	return nil
}

// failsChecks reports whether a check fails a run, or what was undone. A plan with work may yet make a check pass.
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
