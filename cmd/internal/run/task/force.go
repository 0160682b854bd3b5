package task

import (
	"context"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// ForcesAny reports whether --force or the words after -- force a name.
func (c *Call) ForcesAny() bool { return c.Force || c.forcesLast }

// isForced reports whether the current selection forces its names.
func (s *Selections) isForced() bool { return s.call.Force || s.call.forcesLast && !s.HasNext() }

// oweForced wraps act so that a forced `refreshonly` command is owed a refresh until it succeeds. Nothing else would make an
// apply retry it. The record follows the check, because a refresh would override the guards.
func (s *Selections) oweForced(act engine.Act) engine.Act {
	return func(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
		o, rest := act(ctx, t)
		isForced := t.Resource.IsRefreshOnly() && t.Ask.Refresh.Due != model.Yes && s.isMember(t.ID)
		if rest == nil || !isForced {
			return o, rest
		}
		return o, func(ctx context.Context, stage model.Stage) model.Result {
			owed := model.Record{Kind: model.RecordOwed, ID: t.ID, By: model.ByHand, Run: s.run.Report().Run}
			if err := s.run.Journal.Append([]model.Record{owed}, true); err != nil {
				return model.Result{ID: t.ID, Status: model.NotReached, Stop: err}
			}
			return rest(ctx, stage)
		}
	}
}
