package publish

import (
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// PastRuns pairs each run with its stored report, if there is one.
func PastRuns(snap *journal.Snapshot, runs []model.RunRecord) ([]runinfo.PastRun, error) {
	past := make([]runinfo.PastRun, len(runs))
	for i, r := range runs {
		past[i].RunRecord = r
		if r.ExitCode == nil || r.Converged() {
			continue // unfinished and no-change runs store no report
		}
		report, err := snap.ReadReport(&r)
		if err != nil {
			return nil, err
		}
		past[i].Report = report
	}
	return past, nil
}

// ReportFromRecord builds a summary-only report from a history record, for a run whose full report was not stored.
func ReportFromRecord(past *model.RunRecord, of *model.Report) *model.Report {
	r := *of
	r.Mode, r.Run, r.Started, r.DurationMS, r.Summary = past.Mode, past.Run, past.Started, past.DurationMS, past.Summary
	r.Labels = past.Labels
	r.State.Found = true
	switch {
	case past.ExitCode != nil:
		r.ExitCode = *past.ExitCode
	case past.Running:
		r.Error, r.Causes = "the run goes on", []model.Cause{{Kind: model.CauseRunning}} // older fleet agents match this exact text
	default:
		r.Error, r.ExitCode = "the run was killed and left no report", exit.Failed
	}
	return &r
}
