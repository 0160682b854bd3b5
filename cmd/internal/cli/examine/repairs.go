package examine

import (
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/model"
)

// listRepaired returns the ids of the resources whose drift a run has corrected since the given time.
func (p *runHistory) listRepaired(since time.Time) (ids []string) {
	for i := range p.runs {
		run := &p.runs[i]
		if run.Started.Before(since) || run.Summary.Count[model.Changed] == 0 {
			continue
		}
		report := p.readReport(run)
		if report == nil || report.Undo != nil {
			continue
		}
		isRepeated := i > 0 && repeats(run, &p.runs[i-1])
		for n := range report.Resources {
			if r := &report.Resources[n]; isRepair(r, isRepeated) {
				ids = append(ids, r.ID)
			}
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// repeats reports whether a timer's run reapplied the commit that the previous run applied fully and successfully. Manual
// runs do not count, because they may include uncommitted edits.
func repeats(run, before *model.RunRecord) bool {
	if run.Timer == "" || run.Commit == "" {
		return false
	}
	return run.Commit == before.Commit && before.IsWhole() && stateOfRun(before) == health.HostOK
}

func isRepair(r *model.ResourceReport, isRepeated bool) bool {
	if r.Status != model.Changed {
		return false
	}
	return r.Has(model.CauseChangedOutside) || isRepeated && len(r.RefreshedBy) == 0
}
