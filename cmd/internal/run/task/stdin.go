package task

import (
	"context"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// passStdin wraps act so that the named commands of settle task inherit settle's standard input. Dependencies and guards
// do not inherit it, because they could consume the input before the named command starts.
func (s *Selections) passStdin(act engine.Act) engine.Act {
	return func(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
		o, rest := act(ctx, t)
		if rest == nil || !s.call.IsNamed(t.ID) {
			return o, rest
		}
		return o, func(ctx context.Context, stage model.Stage) model.Result {
			stage.InheritsStdin = true
			return rest(ctx, stage)
		}
	}
}
