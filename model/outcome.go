package model

// RunOutcome is what the history keeps of the checks of a run, and of its undo.
type RunOutcome struct {
	FailedChecks int    `json:"failed_checks,omitempty"`
	IsUndone     bool   `json:"undone,omitempty"`    // settle has begun an undo by itself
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
	if r.Held != nil {
		o.Held = len(r.Held.Resources)
	}
	return o
}
