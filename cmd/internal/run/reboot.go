package run

import "github.com/settle-cm/settle/cmd/internal/mode"

// addEarlier makes the report, and so the history, cover the part before a reboot too.
func (r *run) addEarlier() {
	if r.Earlier != nil && r.Mode == mode.Apply {
		r.Earlier.AddTo(&r.l.Report)
		r.end.Began = r.end.Began.Add(-r.Earlier.Took)
	}
}
