package walk

import (
	"context"

	"github.com/settle-cm/settle/cmd/internal/stall"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

const blockedReason = "settle stopped waiting for it: it was blocked outside of any command, as by a hung mount"

// abandonIfBlocked wraps act, so that a resource which ignores a signal or --run-timeout ends as interrupted. The engine can then
// run the closers, and the run can save its state.
func abandonIfBlocked(act engine.Act) engine.Act {
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		var checked model.Result
		var rest engine.Rest
		if !stall.Await(ctx, func() { checked, rest = act(ctx, t) }) {
			return model.Result{ID: t.ID, Status: model.Interrupted, Reason: blockedReason}, nil
		}
		if rest == nil {
			return checked, nil
		}
		return checked, func(ctx context.Context, stage model.Stage) model.Result {
			var result model.Result
			if stall.Await(ctx, func() { result = rest(ctx, stage) }) {
				return result
			}
			o := checked
			o.Status, o.Reason = model.Interrupted, blockedReason
			o.Acted, o.Began = true, true // it may have changed something, so its subscribers are owed a refresh
			return o
		}
	}
}
