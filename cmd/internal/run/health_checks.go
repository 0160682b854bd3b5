package run

import (
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/redact"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
)

// saveHealthChecks stores the health checks that settle check runs after this apply.
func (r *run) saveHealthChecks() error {
	if !r.ownsState() {
		return nil
	}
	store := r.l.Store
	apply := health.Apply{
		Manifest: r.scope.FindWhole(), Types: r.l.Types, Report: &r.l.Report, Secrets: redact.WithFields(r.l.Secrets),
		IsWhole: r.Selection.SelectsAll() && r.isComplete(), IsHeld: undo.DecodeHolds(store.ReadHold()).ApplyToFullRuns(),
	}
	return r.state.locked.SaveQuestions(apply.Update(health.DecodeQuestions(store.ReadQuestions())).Encode())
}
