package run

import (
	"context"
	"errors"
	"maps"

	"github.com/settle-cm/settle/cmd/internal/health/timer"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/proc"
)

// newLockHolder returns the lock holder record for this process, including the run's origin (commit, user, timer) for the
// history.
func (j *Request) newLockHolder(ctx context.Context, l *scope.Project) journal.Holder {
	labels := maps.Clone(j.Labels)
	j.EnvironSecrets.RedactData(&labels)
	h := state.DescribeProcess(l.Report.Run, l.Report.Started, labels)
	h.IsPartial, h.IsTask = !j.Selection.SelectsAll(), j.rules().IsTask
	h.Dir, h.Group = l.Source.Dir, proc.OwnGroup()
	h.InputPipe, h.OutputPipe = proc.IdentifyPipes()
	if l.Guest != nil {
		visitor := l.FindCheckout(ctx)
		h.Commit, h.Operator = visitor.Commit, visitor.By
		return h
	}
	if h.Timer = timer.FindStartingTimer(); h.Timer != "" || l.HasHosts() { // other applies skip git to save time
		h.Commit = l.FindCheckout(ctx).Commit
	}
	return h
}

// recordRefusal stores an apply that was refused before its first resource, so that settle status can show it. Storage
// errors are ignored, because the run has already failed.
func (r *run) recordRefusal(ctx context.Context) {
	if r.Mode != mode.Apply || r.NoState {
		return
	}
	r.l.Loaded = r.l.WithSource(ctx)
	store, err := r.l.LocateState(r.StateDir)
	if err != nil || store.Identity == "" {
		return
	}
	report, h := &r.l.Report, r.newLockHolder(ctx, r.l)
	isByHand := h.Timer == "" && h.Operator == ""
	if isByHand && !store.Exists() { // a typo in a first manual run must not create a state
		return
	}
	refused := model.RefusedRun{
		Error: r.EnvironSecrets.Redact(report.Error),
		Run:   h.Run, Started: h.Since, DurationMS: report.DurationMS, User: h.User, Admin: h.Admin,
		Mode: r.Mode.String(), ExitCode: &report.ExitCode, RunOrigin: h.RunOrigin,
	}
	refused.WaitsSince = r.waitsSince
	if len(report.Problems) > 0 {
		refused.Problem = &report.Problems[0].Pos
	}
	if at := r.findRefusedLine(); at != nil { // the message may quote a secret that cannot be redacted yet
		refused.Problem, refused.Error = at, "a problem at "+at.String()
	}
	_ = store.SaveRefused(refused)
}

// findRefusedLine returns the source position of an error that occurred before the manifest was loaded, such as in the
// inventory, or nil.
func (r *run) findRefusedLine() *model.Pos {
	if r.l.Refused == nil {
		return nil
	}
	if problems, _ := errors.AsType[model.Problems](r.l.Refused); len(problems) > 0 && problems[0].Line > 0 {
		return &problems[0].Pos
	}
	return nil
}
