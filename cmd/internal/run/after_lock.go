package run

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/resources/exec"
)

// The last name of settle task may be a server or a shell, which would keep every other run out for hours. If it changes
// nothing, the run only checks it, and the caller starts it after the lock is released.

// AfterLock is a command that starts after the run. Nothing records how it ends.
type AfterLock struct {
	ID    string
	Start func(context.Context) model.Result
}

// leaveLastForAfterLock wraps act so that it stores the last name in Task.AfterLock, if that command needs no lock.
func (r *run) leaveLastForAfterLock(act engine.Act) engine.Act {
	if r.Terminal == nil {
		return act
	}
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		o, rest := act(ctx, t)
		if rest == nil || !r.turns.IsLastName(t.ID) || needsLock(r.l.Whole, &t) {
			return o, rest
		}
		// With a tag of its own, Ctrl-C does not end a server that a dependency has started.
		stage := model.Stage{ProcessTag: r.l.Report.Run + "/last"}
		r.AfterLock = &AfterLock{ID: t.ID, Start: func(ctx context.Context) model.Result { return rest(ctx, stage) }}
		return model.Result{ID: t.ID, Status: model.Stable, Reason: "it starts after the run"}, nil
	}
}

// needsLock reports whether a due command has to run within the run: because the journal has to record its end, or because
// another run could close its pair meanwhile.
func needsLock(m *model.Manifest, t *engine.Task) bool {
	if t.Resource.Pair != nil || t.Ask.Refresh == model.Yes || !exec.NeedsNoState(t.Resource.Spec) {
		return true
	}
	return slices.ContainsFunc(m.Resources, func(other model.Resource) bool {
		return other.Pair != nil && slices.Contains(other.Pair.Inside, t.ID)
	})
}

// omitAfterLock removes Task.AfterLock from the report, because that command has no result yet. It keeps the row if the
// command has run for an earlier name too.
func (r *run) omitAfterLock() {
	if r.AfterLock == nil || r.turns.HasActed(r.AfterLock.ID) {
		return
	}
	report := &r.l.Report
	report.Resources = slices.DeleteFunc(report.Resources, func(row model.ResourceReport) bool { return row.ID == r.AfterLock.ID })
}
