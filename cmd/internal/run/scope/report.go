package scope

import "github.com/settle-cm/settle/model"

// Progress displays messages other than resource results during a run.
type Progress interface {
	// Await shows that the run is waiting for a health check, until done is called.
	Await(check string) (done func())
	// Inform prints a message that is not part of the report.
	Inform(message string)
	// Insist prints a warning immediately, even if the report is not shown.
	Insist(warning model.Problem)
}

// Report returns the run's report, which all parts add to.
func (r *Run) Report() *model.Report { return &r.Project.Report }

// Redact masks the secrets known so far in text.
func (r *Run) Redact(text string) string { return r.Project.Redactor.Redact(text) }

// Note adds a note about the run to the report.
func (r *Run) Note(message, suggestion string) {
	advice := model.Advice{Message: r.Redact(message), Suggestion: r.Redact(suggestion)}
	r.Report().Warnings = append(r.Report().Warnings, model.Problem{Advice: advice, Note: true})
}

// Alert adds a note that --quiet prints too.
func (r *Run) Alert(message, suggestion string) {
	r.Note(message, suggestion)
	r.findLastWarning().IsAlert = true
}

// Warn adds a warning about the run to the report.
func (r *Run) Warn(message, suggestion string) { r.Project.Warn(message, suggestion) }

// WarnNow adds a warning and prints it immediately, even with --quiet. Use it for a loss that no later run can detect.
func (r *Run) WarnNow(message, suggestion string) {
	r.Warn(message, suggestion)
	r.Progress.Insist(*r.findLastWarning())
}

func (r *Run) findLastWarning() *model.Problem {
	warnings := r.Report().Warnings
	return &warnings[len(warnings)-1]
}
