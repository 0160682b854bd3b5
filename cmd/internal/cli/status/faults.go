package status

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/cmd/internal/run/questions"
	"github.com/settle-cm/settle/cmd/internal/run/timer"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// addFaults adds what the last settle check has found, and the declared units that systemd reports as failed.
func addFaults(ctx context.Context, h *render.HostStatus, store journal.Store) {
	stored := questions.Decode(store.ReadQuestions())
	if stored == nil {
		return
	}
	answers := questions.DecodeAnswers(store.ReadAnswers())
	isAppliedSince := h.State == render.HostOK && h.Last.Started.After(answers.Time)
	h.Faults = slices.DeleteFunc(answers.Faults, func(f model.Fault) bool {
		if strings.HasPrefix(f.ID, model.CheckPrefix+"settle/") { // only some applies test access
			return false
		}
		return !stored.Has(f.ID) || isAppliedSince && !strings.HasPrefix(f.ID, model.AlertPrefix)
	})
	if len(h.Faults) > 0 {
		h.Checked = answers.Time
	}
	var declared []string
	for _, q := range stored.Questions {
		if q.Unit != "" {
			declared = append(declared, q.Unit)
		}
	}
	h.FailedUnits = slices.DeleteFunc(timer.ListFailed(ctx, declared), func(unit string) bool {
		return h.Timer != nil && unit == h.Timer.Service && h.Timer.State == render.TimerOK // an apply has followed its rejection
	})
}

// ReadRuns returns the part of Read that tells of the applies, with the report of the last whole one, which may be nil.
// changed is the end of the last run that has changed something.
func ReadRuns(store journal.Store, now time.Time) (h render.HostStatus, report *model.Report, changed time.Time) {
	h, p := readRuns(store, now)
	if p == nil {
		return h, nil, changed
	}
	for i := range p.runs {
		if !p.runs[i].Converged() {
			changed = p.runs[i].Ended()
		}
	}
	return h, p.readReport(h.Last), changed
}
