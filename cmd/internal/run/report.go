package run

import (
	"github.com/settle-cm/settle/model"
)

// redact hides the secrets that are known by now.
func (r *run) redact(text string) string { return r.l.Redactor.Redact(text) }

// note adds a note about the run to its report.
func (r *run) note(message, suggestion string) {
	r.l.Report.Warnings = append(r.l.Report.Warnings, model.Problem{Advice: model.Advice{Message: r.redact(message), Suggestion: r.redact(suggestion)}, Note: true})
}

// alert adds a note that --quiet prints too.
func (r *run) alert(message, suggestion string) {
	r.note(message, suggestion)
	r.l.Report.Warnings[len(r.l.Report.Warnings)-1].IsAlert = true
}

// addEarlier makes the report, and so the history, cover the part before a reboot too.
func (r *run) addEarlier() {
	if r.Earlier != nil && r.Mode == "apply" {
		r.Earlier.AddTo(&r.l.Report)
		r.end.Began = r.end.Began.Add(-r.Earlier.Took)
	}
}
