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

// NoteBlocked returns a note if a planned command without `undo` would block the rollback of a command that has one. See
// pins.go for the rule. Commands of roles are not named as the cause, because the manifest cannot give them `undo`.
func NoteBlocked(resources []model.Resource, results []model.Result) []model.Problem {
	var irreversible, reversible []string
	for n := range results {
		r, o := &resources[n], &results[n]
		switch hasCommand, lacksUndo := classifyUndo(r, o); {
		case lacksUndo && r.Origin.Role == nil:
			irreversible = append(irreversible, o.ID)
		case hasCommand:
			reversible = append(reversible, o.ID)
		}
	}
	if len(irreversible) == 0 || len(reversible) == 0 {
		return nil
	}
	edges := map[string][]string{}
	for n := range resources {
		r := &resources[n]
		for _, e := range r.Upstream {
			if on := &resources[e.On]; !r.Removal && !on.Removal {
				edges[r.ID()] = append(edges[r.ID()], on.ID())
			}
		}
	}
	blocking := selectRelated(irreversible, reversible, edges)
	if len(blocking) == 0 {
		return nil
	}
	blocked := selectRelated(reversible, blocking, edges)
	return []model.Problem{{
		Note:       true,
		Message:    "the undo of " + model.ListPaths(blocked) + " would not run, because there is no undo for " + model.ListPaths(blocking),
		Suggestion: "add undo: skip to a command that only builds or tests",
	}}
}

// classifyUndo reports whether a planned `exec` has an `undo` command, or cannot be rolled back.
func classifyUndo(r *model.Resource, planned *model.Result) (hasCommand, lacksUndo bool) {
	if r.Exec == nil || !planned.Pending {
		return false, false
	}
	if waiting, lacksFact := r.Spec.(*model.Waiting); lacksFact {
		return waiting.HasUndoCommand, waiting.LacksUndo
	}
	isCommand := func(s model.UndoTarget) bool { return s.Part == model.Whole }
	hasCommand = planned.Reversal != nil && slices.ContainsFunc(planned.Reversal.Targets, isCommand)
	return hasCommand, predictIrreversible(r, planned) != ""
}

// selectRelated returns the ids that are direct or indirect dependencies or dependents of one of others.
func selectRelated(ids, others []string, edges map[string][]string) []string {
	related := map[string]string{}
	pinRelated(related, others, edges)
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return related[id] == "" })
}
