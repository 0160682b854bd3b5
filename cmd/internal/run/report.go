package run

import (
	"crypto/rand"
	"os"
	"time"

	"github.com/settle-cm/settle/model"
)

// NewReport returns the report of a manifest of which nothing is known yet.
func NewReport(version, mode, path string) model.Report {
	host, _ := os.Hostname() // a machine without a name has an empty one
	now := time.Now().UTC().Truncate(time.Second)
	return model.Report{
		Schema: model.ReportSchema, Version: version, Mode: mode, Manifest: path,
		Run: NewID(now), Host: host, Started: now,
		Summary: model.Summary{Plan: mode == "plan"},
	}
}

// NewID returns an id for a run that sorts by time and that people can read,
// e.g. 20260102T030405Z-k3pd7q.
func NewID(now time.Time) string {
	const letters = "23456789abcdefghjkmnpqrstvwxyz" // none that look alike
	tail := make([]byte, 6)
	_, _ = rand.Read(tail) // never fails: crypto/rand ends the program instead
	for i := range tail {
		tail[i] = letters[int(tail[i])%len(letters)]
	}
	return now.Format("20060102T150405Z") + "-" + string(tail)
}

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
