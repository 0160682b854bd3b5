package model

import (
	"maps"
	"slices"
)

// Redact hides secrets in the texts of a report. This file has the only list of these texts. What identifies
// something stays as it is, because references and programs depend on it: ids, names, tags and places in files.
func (r *Report) Redact(redact func(string) string) {
	r.Error = redact(r.Error)
	r.Labels = maps.Clone(r.Labels) // the reports of one command share them
	for key, text := range r.Labels {
		r.Labels[key] = redact(text)
	}
	redactCauses(r.Causes, redact)
	redactProblems(r.Problems, redact)
	redactProblems(r.Warnings, redact)
	for i := range r.LeftBehind {
		left := &r.LeftBehind[i]
		redactTexts(redact, &left.Object.Name, &left.Kept, &left.WaitsFor)
	}
	for i := range r.Resources {
		r.Resources[i].Redact(redact)
	}
	for i := range r.Checks {
		redactTexts(redact, &r.Checks[i].Reason)
	}
	r.Access.Redact(redact)
	r.Violations.Redact(redact)
	if r.Undo != nil {
		r.Undo.redact(redact)
	}
}

// Redacted returns a copy of the report on which Redact was called. The report itself does not change.
func (r Report) Redacted(redact func(string) string) Report {
	r.Causes = slices.Clone(r.Causes)
	r.Problems = slices.Clone(r.Problems)
	r.Warnings = slices.Clone(r.Warnings)
	r.LeftBehind = slices.Clone(r.LeftBehind)
	r.Resources = cloneResources(r.Resources)
	r.Checks = slices.Clone(r.Checks)
	r.Access = slices.Clone(r.Access)
	r.Violations = slices.Clone(r.Violations)
	if r.Undo != nil {
		undo := *r.Undo
		undo.Resources = cloneResources(undo.Resources)
		undo.Stayed = slices.Clone(undo.Stayed)
		r.Undo = &undo
	}
	r.Redact(redact)
	return r
}

// cloneResources copies resources, including the lists that Redact changes in place.
func cloneResources(resources []ResourceReport) []ResourceReport {
	resources = slices.Clone(resources)
	for i := range resources {
		r := &resources[i]
		r.Guards = slices.Clone(r.Guards)
		r.Warnings = slices.Clone(r.Warnings)
		r.Causes = slices.Clone(r.Causes)
	}
	return resources
}

// Redact is the part of Report.Redact for one resource, which is published as soon as it has finished.
func (r *ResourceReport) Redact(redact func(string) string) {
	redactTexts(redact, &r.Description, &r.Reason, &r.Command, &r.Cwd, &r.Output, &r.Diff)
	r.Brief.redact(redact)
	for i := range r.Guards {
		redactTexts(redact, &r.Guards[i].Command)
	}
	redactProblems(r.Warnings, redact)
	redactCauses(r.Causes, redact)
	r.Values = slices.Clone(r.Values) // they belong to the resource
	for i := range r.Values {
		v := &r.Values[i]
		redactTexts(redact, &v.Expression, &v.Value, &v.From) // a default is written in the expression
	}
}

// Redact is the part of Report.Redact for a test of access, which settle access prints alone.
func (rows AccessRows) Redact(redact func(string) string) {
	for i := range rows {
		redactTexts(redact, &rows[i].Admin, &rows[i].From, &rows[i].Reason)
	}
}

func (b *Brief) redact(redact func(string) string) {
	redactTexts(redact, &b.Diff, &b.Reason, &b.Error)
	b.Role.Given = slices.Clone(b.Role.Given) // they belong to the instance
	for i := range b.Role.Given {
		redactTexts(redact, &b.Role.Given[i].Value)
	}
}

func (u *UndoReport) redact(redact func(string) string) {
	for i := range u.Resources {
		u.Resources[i].Redact(redact)
	}
	for i := range u.Stayed {
		redactTexts(redact, &u.Stayed[i].Object.Name, &u.Stayed[i].Reason)
	}
}

func redactProblems(problems []Problem, redact func(string) string) {
	for i := range problems {
		p := &problems[i]
		redactTexts(redact, &p.Message, &p.Suggestion, &p.Excerpt.Before, &p.Excerpt.From, &p.Values)
	}
}

func redactCauses(causes []Cause, redact func(string) string) {
	for i := range causes {
		c := &causes[i]
		redactTexts(redact, &c.Object.Name, &c.From, &c.To)
	}
}

func redactTexts(redact func(string) string, texts ...*string) {
	for _, text := range texts {
		if *text != "" {
			*text = redact(*text)
		}
	}
}
