package scope

import "github.com/settle-cm/settle/model"

// Progress shows what is no result of a resource, while the run goes on.
type Progress interface {
	// Await shows that the run waits for a check, until the returned function is called.
	Await(check string) (done func())
	// Inform prints a message that is no part of the report.
	Inform(message string)
	// Insist prints a warning of the report also when the report is not shown.
	Insist(warning model.Problem)
}

// Report returns the report, to which each part adds.
func (r *Run) Report() *model.Report { return &r.Project.Report }

// Redact hides the secrets that are known by now.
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

// Insist adds a warning that --quiet prints too, at once. It is for a loss of which no later run can tell.
func (r *Run) Insist(message, suggestion string) {
	r.Warn(message, suggestion)
	r.Progress.Insist(*r.findLastWarning())
}

func (r *Run) findLastWarning() *model.Problem {
	warnings := r.Report().Warnings
	return &warnings[len(warnings)-1]
}
