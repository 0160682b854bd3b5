package task

import (
	"context"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// This file has the rules of --dry-run, which plans each selection.

// hasRun reports whether a resource has acted or, in a plan, is due.
func hasRun(o *model.Result) bool { return o.Acted || o.Status.IsDue() }

// doubtAfterEarlierNames wraps act so that a plan treats a due command of an earlier selection like a due dependency:
// it may change what guards, `inputs` and facts will find.
func (s *Selections) doubtAfterEarlierNames(act engine.Act) engine.Act {
	earlier := s.pending
	return func(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
		if t.Follows = true; t.Upstream == "" {
			t.Upstream = earlier
		}
		o, rest := act(ctx, t)
		if len(s.usedFacts[t.ID]) > 0 {
			o.Status, o.Reason, o.Pending = model.MayRun, "its facts are read again after "+earlier, true
		}
		return o, rest
	}
}
