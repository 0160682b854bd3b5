package run

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/mode"
)

// addNotes adds the notes and warnings that follow the last pass to the report, in the order in which they are printed.
// Most are in the files note_*.go. compareGathered adds its note later, after the verification.
func (r *run) addNotes(ctx context.Context) error {
	r.scope.NoteFullDisk()
	r.warnOfOrphanedRefreshes()
	r.noteUnrequestedWriters()
	r.reportMissedOutputs()
	r.noteOrphanedOutputs(ctx)
	r.addControllerNotes()
	err := r.announceOnce() // handles only the notes above

	report := &r.l.Report
	report.Warnings = append(report.Warnings, r.last.Notes...)
	if r.Mode == mode.Plan {
		report.Warnings = append(report.Warnings, noteMissingDirs(r.last.Schedule.Manifest, r.last.Decisions)...)
	}
	return err
}
