package model

import (
	"maps"
	"slices"
)

// Redact hides secrets in the report's strings. This file has the only list of the fields to redact. Ids, names, tags and
// source positions are left unchanged, because references and other programs depend on them.
func (r *Report) Redact(redact func(string) string) {
	r.Error = redact(r.Error)
	r.Labels = maps.Clone(r.Labels) // the map is shared by all reports of a command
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
		redactTexts(redact, &r.Checks[i].Reason, &r.Checks[i].Awaits)
	}
	r.Access.Redact(redact)
	r.Violations.Redact(redact)
	if r.Undo != nil {
		r.Undo.redact(redact)
	}
}

// Redacted returns a redacted copy of the report, and leaves the original unchanged.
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

// Redact hides secrets in one resource's result, which is published as soon as the resource finishes.
func (r *ResourceReport) Redact(redact func(string) string) {
	redactTexts(redact, &r.Description, &r.Reason, &r.Command, &r.Cwd, &r.Output, &r.Diff)
	r.Brief.redact(redact)
	for i := range r.Guards {
		redactTexts(redact, &r.Guards[i].Command)
	}
	redactProblems(r.Warnings, redact)
	redactCauses(r.Causes, redact)
	r.Values = slices.Clone(r.Values) // the slice is shared with the Resource
	for i := range r.Values {
		v := &r.Values[i]
		redactTexts(redact, &v.Expression, &v.Value, &v.From) // an expression may contain a default value
	}
}

// Redact hides secrets in login test results, like Report.Redact. `settle access` prints them without a Report.
func (rows AccessRows) Redact(redact func(string) string) {
	for i := range rows {
		redactTexts(redact, &rows[i].Admin, &rows[i].From, &rows[i].Reason)
	}
}

func (b *Brief) redact(redact func(string) string) {
	redactTexts(redact, &b.Diff, &b.Reason, &b.Error, &b.Parent, &b.Shell, &b.Script)
	s := &b.Surroundings
	redactTexts(redact, &s.Cwd, &s.User, &s.Variables, &s.Group, &s.Shell, &s.Path, &s.Umask, &s.StdinSize)
	b.Role.Given = slices.Clone(b.Role.Given) // the slice is shared with the role instance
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
