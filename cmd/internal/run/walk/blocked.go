package walk

import (
	"context"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/stall"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

const blockedReason = "settle stopped waiting for it: it was blocked outside of any command, for example by a hung mount"

// actCall passes the arguments and results of an engine.Act between goroutines. It is reused, because it is large and
// each resource needs one.
type actCall struct {
	node   engine.Node
	result model.Result
	rest   engine.Rest
}

// abandonIfBlocked wraps act, so that a resource which ignores a signal or --run-timeout ends as interrupted. The engine can then
// run the closers, and the run can save its state.
func abandonIfBlocked(act engine.Act) engine.Act {
	calls := sync.Pool{New: func() any { return new(actCall) }}
	return func(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
		c := calls.Get().(*actCall)
		c.node = t
		if !stall.Await(ctx, func() { c.result, c.rest = act(ctx, c.node) }) {
			// act may still write to c, so c is not reused
			return model.Result{ID: t.ID, Status: model.Interrupted, Reason: blockedReason}, nil
		}
		defer calls.Put(c)
		if c.rest == nil {
			return c.result, nil
		}
		return c.result, abandonRestIfBlocked(c.result, c.rest)
	}
}

// abandonRestIfBlocked is like abandonIfBlocked, for the work after the check.
func abandonRestIfBlocked(checked model.Result, rest engine.Rest) engine.Rest {
	return func(ctx context.Context, stage model.Stage) model.Result {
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
