package run

import "github.com/settle-cm/settle/cmd/internal/mode"

// mergePreRebootReport merges the part of the apply that ran before a reboot into the report, and so into the history.
func (r *run) mergePreRebootReport() {
	if earlier := r.remote().Earlier; earlier != nil && r.Mode == mode.Apply {
		earlier.AddTo(&r.l.Report)
		r.end.Began = r.end.Began.Add(-earlier.Took)
	}
}
