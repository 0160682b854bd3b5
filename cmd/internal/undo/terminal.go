package undo

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/run/foreground"
	"github.com/settle-cm/settle/model/engine"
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
	return foreground.OfferTerminal(act, isOfRole)
}
