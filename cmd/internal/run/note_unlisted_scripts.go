package run

import (
	"context"
	"fmt"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/exec"
)

// noteUnlistedScripts adds a note for each script that a saved plan may run, and that is missing from the `inputs` of its command.
// The commands of a loop share a note. A command without `inputs` gets no note, because adding that property would change when
// the command runs.
func (r *run) noteUnlistedScripts(ctx context.Context, saved *model.SavedPlan) {
	type place struct {
		model.Pos
		script string
	}
	planned, isNoted := saved.DecisionsByID(), map[place]bool{}
	for n := range r.l.Manifest.Resources {
		command := &r.l.Manifest.Resources[n]
		if !planned[command.ID()].Status.IsDue() {
			continue
		}
		for _, script := range exec.ListUnlistedScripts(ctx, command.Spec) {
			if at := (place{command.Pos, script}); !isNoted[at] {
				isNoted[at] = true
				r.l.Report.Warnings = append(r.l.Report.Warnings, r.newScriptNote(command, script))
			}
		}
	}
}

func (r *run) newScriptNote(command *model.Resource, script string) model.Problem {
	if command.Sensitive { // the name is part of the command
		script = "SCRIPT"
	}
	note := r.newInputsNote(command, "the saved plan does not detect a later edit of "+script,
		fmt.Sprintf("add %q to inputs, or %q if its edits do not matter", script, "!"+script))
	note.IsAlert = true
	return note
}
