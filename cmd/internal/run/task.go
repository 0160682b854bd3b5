package run

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/model"
)

// noteSelection adds the notes about the named commands and groups. A task prints them at once, also under --quiet.
func (r *run) noteSelection() {
	if len(r.Selection.Only) == 0 {
		return
	}
	for _, note := range r.Task.ListNotes(r.l, r.Terminal != nil) {
		if slices.Contains(r.l.Report.Warnings, note) {
			continue
		}
		r.l.Report.Warnings = append(r.l.Report.Warnings, note)
		if r.scope.Rules.PrintsNotesFirst {
			r.show.Insist(note)
		}
	}
}

// showChecksAsCommands makes --dry-run say "would run" for a command with `unchanged: true` or `concurrent`, because the user
// has asked what the call runs.
func (r *run) showChecksAsCommands(rows []model.ResourceReport) {
	if !r.scope.Rules.ShowsChecksAsCommands || r.Mode != mode.Plan {
		return
	}
	for n := range rows {
		if rows[n].Action == model.ActionCheck {
			rows[n].Action = r.results[n].Action
		}
	}
}
