package main

import (
	"context"
	"errors"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/cmd/internal/run"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/proc"
)

// startAfterLock starts the command that the run has left for after the lock, if the run has succeeded. It returns endings,
// and one more if that command fails.
func (a *app) startAfterLock(ctx context.Context, task *run.Request, l *scope.Project, endings []exit.Ending) []exit.Ending {
	if task.AfterLock == nil || exit.Code(endings...) != exit.OK {
		return endings
	}
	task.IsAfterLock = true
	o := task.AfterLock.Start(ctx)
	for _, warning := range o.Warnings {
		a.err.Warn(escape.Text(l.Redactor.Redact(o.ID + ": " + warning)))
	}
	if damage := a.findDamagedOutput(); damage != nil {
		endings = append(endings, a.printRefusal(damage)...)
	}
	if o.Status == model.Stable || o.Ignored {
		return endings
	}
	refusal := exit.Refuse(exit.Failed, "%s: %s", o.ID, l.Redactor.Redact(o.Reason))
	by, isSignalled := errors.AsType[*proc.Signalled](context.Cause(ctx))
	switch {
	case o.Exit != nil: // exit 0 is a failure if `returns` lacks it
		refusal.Code = max(*o.Exit, exit.Failed)
	case isSignalled:
		refusal.Code = 128 + int(by.Signal)
	}
	return append(endings, a.printRefusal(refusal)...)
}
