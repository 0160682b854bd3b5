package undo

import (
	"context"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/proc"
)

// offerTerminal wraps act so that an undo command can ask for a password, as its task could. Otherwise a deployment with sudo
// would succeed, and its rollback would fail. As in a task, the commands of a role get no terminal. Neither does a rollback
// that ignores signals, because the terminal would send Ctrl-C to its commands.
func (a *attempt) offerTerminal(ctx context.Context, act engine.Act) engine.Act {
	if ignoresSignals := ctx.Done() == nil; ignoresSignals || !a.opts.OffersTerminal {
		return act
	}
	isOfRole := map[string]bool{}
	for _, s := range a.record.listSteps() {
		isOfRole[s.ID] = len(s.Instances) > 0
	}
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		o, rest := act(ctx, t)
		if rest == nil || isOfRole[t.ID] {
			return o, rest
		}
		return o, func(ctx context.Context, stage model.Stage) model.Result {
			stage.OffersTerminal = proc.IsInForeground()
			return rest(ctx, stage)
		}
	}
}
