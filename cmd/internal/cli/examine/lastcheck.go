package examine

import (
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/health/timer"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/resources/servers/service"
)

// addFaults adds the faults from the last `settle check`, and the declared units that systemd reports as failed.
func addFaults(ctx context.Context, h *health.Status, store journal.Store) {
	stored := health.DecodeQuestions(store.ReadQuestions())
	if stored == nil {
		return
	}
	answers := health.DecodeAnswers(store.ReadAnswers())
	isAppliedSince := h.State == health.HostOK && h.Last.Started.After(answers.Time)
	h.Faults = slices.DeleteFunc(answers.Faults, func(f model.Fault) bool {
		if strings.HasPrefix(f.ID, model.CheckPrefix+"settle/") { // not every apply repeats the login test
			return false
		}
		question := strings.TrimPrefix(strings.TrimPrefix(f.ID, downPrefix), service.DisabledPrefix)
		return !stored.Has(question) || isAppliedSince && !strings.HasPrefix(f.ID, model.AlertPrefix)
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
		return h.Timer != nil && unit == h.Timer.Service && h.Timer.State == health.TimerOK // a later apply superseded the timer's rejected run
	})
}
