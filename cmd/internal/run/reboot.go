package run

// addEarlier makes the report, and so the history, cover the part before a reboot too.
func (r *run) addEarlier() {
	if r.Earlier != nil && r.Mode == "apply" {
		r.Earlier.AddTo(&r.l.Report)
		r.end.Began = r.end.Began.Add(-r.Earlier.Took)
	}
}
