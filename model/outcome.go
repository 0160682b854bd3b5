package model

import "slices"

// RunOutcome is what the history keeps of the checks of a run, and of its undo.
type RunOutcome struct {
	FailedChecks int    `json:"failed_checks,omitempty"`
	IsUndone     bool   `json:"undone,omitempty"`    // settle has begun an undo by itself
	IsInVain     bool   `json:"in_vain,omitempty"`   // that undo has taken nothing back
	UndoOf       string `json:"undo_of,omitempty"`   // for settle undo: the run that it takes back
	Held         int    `json:"held,omitempty"`      // how many resources
	Continues    string `json:"continues,omitempty"` // as in Report
}

// Outcome returns the outcome of a report.
func (r *Report) Outcome() RunOutcome {
	o := RunOutcome{FailedChecks: r.CountFailedChecks(), IsUndone: r.IsUndone(), Continues: r.Continues}
	if r.Undo != nil && !o.IsUndone {
		o.UndoOf = r.Undo.Run
	}
	if o.IsUndone && len(r.Undo.Stayed) > 0 {
		steps := r.Undo.Resources
		if len(steps)+len(r.Checks) == 0 { // the host has run settle undo after a lock-out
			steps = r.Resources
		}
		o.IsInVain = !slices.ContainsFunc(steps, func(step ResourceReport) bool { return step.Status == Changed })
	}
	if r.Held != nil {
		o.Held = len(r.Held.Resources)
	}
	return o
}
