package run

import "github.com/settle-cm/settle/cmd/internal/mode"

// mergePreRebootReport merges the part of the apply that ran before a reboot into the report, and so into the history.
func (r *run) mergePreRebootReport() {
	if r.Earlier != nil && r.Mode == mode.Apply {
		r.Earlier.AddTo(&r.l.Report)
		r.end.Began = r.end.Began.Add(-r.Earlier.Took)
	}
}
