package runner

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// KnowsAgain is the oldest settle that has apply --again.
const KnowsAgain = ">=0.4"

// Undo tells of a run that settle has taken back.
type Undo struct {
	Worse  []string       `json:"worse"`
	Stayed []model.Stayed `json:"stayed"`
}

// ListVerdicts says why a run has failed apart from its resources: it was undone, it has skipped
// what was undone before, or a check has failed. The lines name no run, so that machines can be grouped by them.
func (r *Report) ListVerdicts() (lines []string) {
	if r.Undo != nil && len(r.Undo.Worse) > 0 {
		line := "undone because of " + strings.Join(r.Undo.Worse, ", ")
		if n := len(r.Undo.Stayed); n > 0 {
			line += "; " + model.CountNoun(n, "change") + " not undone"
		}
		lines = append(lines, line)
	}
	if r.Held != nil {
		lines = append(lines, "held after an undo: "+model.ListPaths(r.Held.Resources)+"; correct the manifest and publish it; settle-fleet run would repeat the same change")
	}
	for _, check := range r.Checks {
		if check.Status == string(model.CheckFailed) {
			lines = append(lines, check.ID+" failed: "+check.Reason)
		}
	}
	return lines
}
