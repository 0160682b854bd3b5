package task

import (
	"context"
	"sync/atomic"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// This file has the rules for the concurrent commands that one selection starts at the same time.

// startsTogether reports whether the selection runs without the lock, and starts several concurrent commands at once.
func (s *Selections) startsTogether() bool {
	return s.call.IsUnlocked.Load() && s.call.Parallel == 0 && countConcurrent(s.manifest, s.isMember) > 1
}

// MayStartTogether reports whether any selection may start several concurrent commands at once. m has the resources
// of the whole call.
func (c *Call) MayStartTogether(m *model.Manifest) bool {
	return c.Parallel == 0 && countConcurrent(m, c.IsNamed) > 1
}

func countConcurrent(m *model.Manifest, counts func(id string) bool) (count int) {
	for n := range m.Resources {
		if r := &m.Resources[n]; r.IsConcurrent() && r.Off == nil && counts(r.ID()) {
			count++
		}
	}
	return count
}

// withholdTerminal wraps act so that commands which start together do not get the terminal. It prints a line for each that succeeds
// before the last one, because the output of the others would hide that a watcher has ended.
func (s *Selections) withholdTerminal(act engine.Act) engine.Act {
	var running atomic.Int64
	running.Store(int64(countConcurrent(s.manifest, s.isMember)))
	return func(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
		o, rest := act(ctx, t)
		if rest == nil {
			return o, nil
		}
		return o, func(ctx context.Context, stage model.Stage) model.Result {
			stage.HasNoTerminal = true
			o := rest(ctx, stage)
			isEarly := s.isMember(t.ID) && running.Add(-1) > 0
			if isEarly && s.call.HasTerminal && !o.Blocks() && ctx.Err() == nil {
				s.explain(t.ID + " has ended")
			}
			return o
		}
	}
}
