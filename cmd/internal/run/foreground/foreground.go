// Package foreground lets the commands of a task or a rollback read settle's terminal, for example to ask for a
// password.
package foreground

import (
	"context"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/proc"
)

// OfferTerminal wraps act so that each command can read the terminal, unless its id is in excluded. While settle runs
// in the background, no command gets the terminal, because a read would stop settle.
func OfferTerminal(act engine.Act, excluded map[string]bool) engine.Act {
	return func(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
		o, rest := act(ctx, t)
		if rest == nil || excluded[t.ID] {
			return o, rest
		}
		return o, func(ctx context.Context, stage model.Stage) model.Result {
			stage.OffersTerminal = proc.IsInForeground()
			return rest(ctx, stage)
		}
	}
}
