package undo

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// NoteIrreversible returns a single note that lists a plan's irreversible changes, or nil if there are none.
func NoteIrreversible(resources []model.Resource, results []model.Result, redact func(string) string) []model.Problem {
	var reasons, advice []string
	ids := map[string][]string{}
	for n := range results {
		r, o := &resources[n], &results[n]
		reason := predictIrreversible(r, o)
		if reason == "" {
			continue
		}
		if ids[reason] == nil {
			reasons = append(reasons, reason)
		}
		ids[reason] = append(ids[reason], o.ID)
		if o.Reversal != nil && o.Reversal.Advice != "" && !slices.Contains(advice, o.Reversal.Advice) {
			advice = append(advice, o.Reversal.Advice)
		}
	}
	if len(reasons) == 0 {
		return nil
	}
	for i, reason := range reasons {
		reasons[i] = model.ListPaths(ids[reason]) + " (" + reason + ")"
	}
	message := "an undo cannot roll back " + strings.Join(reasons, "; ")
	note := model.Advice{Message: redact(message), Suggestion: redact(strings.Join(advice, "; "))}
	return []model.Problem{{Advice: note, Note: true}}
}

// predictIrreversible describes the irreversible part of a planned change, or returns "".
func predictIrreversible(r *model.Resource, planned *model.Result) string {
	if !planned.Pending || !IsRecorded(r) {
		return ""
	}
	if planned.Reversal == nil && planned.Status == model.MayRun { // Check could not determine the change yet
		return ""
	}
	return explainIrreversible(r, planned)
}
