package task

import (
	"context"
	"fmt"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// If redirected output does not arrive whole, the call fails, but the command keeps its success: a failure would repeat
// a deployment, through `tries` or in the next call. The journal marks that success, because the next call would
// otherwise skip the command, write an empty file, and go on.

// HasUndoCommand reports whether a command of the selections so far has an `undo` command.
func (c *Call) HasUndoCommand(id string) bool { return c.hasUndo[id] }

func (c *Call) addUndoCommands(m *model.Manifest) {
	for n := range m.Resources {
		if r := &m.Resources[n]; r.HasUndoCommand() {
			c.hasUndo[r.ID()] = true
		}
	}
}

// OutputErr returns why the redirected output of the call is not whole, or nil. c may be nil.
func (c *Call) OutputErr() error {
	if c == nil || c.FindLoss == nil {
		return nil
	}
	if err := c.earlierLoss.Load(); err != nil {
		return *err
	}
	return c.FindLoss()
}

// MayGoOn reports whether the output so far allows further commands.
func (c *Call) MayGoOn() bool { return c.OutputErr() == nil }

const afterLoss = "the redirected output of an earlier command is not whole"

// stopAfterLoss wraps act so that only closers start after redirected output was lost. Another command might delete
// what that output was meant to save.
func (s *Selections) stopAfterLoss(act engine.Act) engine.Act {
	return func(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
		if s.call.MayGoOn() || t.Resource.IsCloser() {
			return act(ctx, t)
		}
		return model.Result{ID: t.ID, Status: model.Skipped, Reason: afterLoss}, nil
	}
}

// trackLoss wraps act so that a named command records whether its redirected output was lost. If such a command is not
// due, the call fails.
func (s *Selections) trackLoss(act engine.Act) engine.Act {
	return func(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
		o, rest := act(ctx, t)
		switch {
		case !s.call.IsNamed(t.ID) || t.Resource.Off != nil:
			return o, rest
		case rest != nil:
			return o, func(ctx context.Context, stage model.Stage) model.Result {
				ended := rest(ctx, stage)
				ended.IsOutputLost = s.call.FindLoss() != nil
				return ended
			}
		case o.Status == model.Stable && s.run.Memory.HasLostOutput(t.Resource):
			s.call.earlierLoss.CompareAndSwap(nil, new(describeEarlierLoss(t.Resource, &o)))
		}
		return o, nil
	}
}

func describeEarlierLoss(command *model.Resource, o *model.Result) error {
	advice := "for a log, add 2>&1"
	if isForceable(command, o) {
		advice = "--force runs it again; " + advice
	}
	return fmt.Errorf("%s: it is not due, but the redirected output of its last run was lost; %s", o.ID, advice)
}
