package publish

import (
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// PastRuns returns runs with their reports, as far as these are kept.
func PastRuns(snap *journal.Snapshot, runs []model.RunRecord) ([]runinfo.PastRun, error) {
	past := make([]runinfo.PastRun, len(runs))
	for i, r := range runs {
		past[i].RunRecord = r
		if r.ExitCode == nil || r.Converged() {
			continue // neither leaves a report
		}
		_, report, err := snap.Report(r.Run)
		if err != nil {
			return nil, err
		}
		past[i].Report = report
	}
	return past, nil
}

// ReportFromRecord returns a report with the summary of a run, when its whole report is
// not stored.
func ReportFromRecord(past *model.RunRecord, of *model.Report) *model.Report {
	r := *of
	r.Mode, r.Run, r.Started, r.DurationMS, r.Summary = past.Mode, past.Run, past.Started, past.DurationMS, past.Summary
	r.Labels = past.Labels
	r.State.Found = true
	switch {
	case past.ExitCode != nil:
		r.ExitCode = *past.ExitCode
	case past.Running:
		r.Error, r.Causes = "the run goes on", []model.Cause{{Kind: model.CauseRunning}} // agents of earlier releases compare the text
	default:
		r.Error, r.ExitCode = "the run was killed and left no report", exit.Failed
	}
	return &r
}
