package runner

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// Undo describes a run that settle rolled back.
type Undo struct {
	Worse  []string       `json:"worse"`
	Stayed []model.Stayed `json:"stayed"`
}

// ListVerdicts returns the reasons for a failed run other than failed resources: a rollback, changes blocked by an undo
// hold, or failed health checks. The lines omit run IDs, so that machines can be grouped by them.
func (r *Report) ListVerdicts() (lines []string) {
	if r.Undo != nil && len(r.Undo.Worse) > 0 {
		line := "undone because of " + strings.Join(r.Undo.Worse, ", ")
		if n := len(r.Undo.Stayed); n > 0 {
			line += "; " + model.CountNoun(n, "change") + " not undone"
		}
		lines = append(lines, line)
	}
	if r.Held != nil {
		lines = append(lines, "held after an undo: "+model.ListPaths(r.Held.Resources)+"; "+adviseOnHold(r.Held))
	}
	for _, check := range r.Checks {
		if check.Status == string(model.CheckFailed) {
			lines = append(lines, check.ID+" failed: "+check.Reason)
		}
	}
	return lines
}

// IsOnlyUnmet is model.Report.IsOnlyUnmet for the part of the report that an agent reads.
func (r *Report) IsOnlyUnmet() bool {
	whole := model.Report{ExitCode: r.ExitCode, Error: r.Error, Held: r.Held}
	for key, n := range r.Summary {
		whole.Summary.Set(key, n)
	}
	for _, check := range r.Checks {
		whole.Checks = append(whole.Checks, model.CheckReport{ID: check.ID, Status: model.CheckStatus(check.Status)})
	}
	return r.Undo == nil && whole.IsOnlyUnmet()
}

func adviseOnHold(held *model.Held) string {
	if held.IsSticky { // no edit ends the hold of `settle undo`
		return "publish the fix with a higher again: in the manifest"
	}
	return "correct the manifest and publish it; settle-fleet run would repeat the same change"
}
