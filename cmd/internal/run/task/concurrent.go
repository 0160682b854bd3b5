package task

import (
	"context"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// A command may run concurrently with other runs, without the lock, if it has `concurrent`, is a lock-free task, or is
// the server. The server is a single last name that has the terminal, and `unchanged: true` or `concurrent`. Such
// commands of the last selection form the concurrent phase, which starts after the run has released the lock. This
// file decides which commands these are, and run/task_lock.go releases the lock.

// NeedsNoLock reports whether r may run in a call that never takes the lock.
func NeedsNoLock(r *model.Resource) bool {
	return isMarkedConcurrent(r) && !r.Publishes() && mayLeaveLock(r)
}

// isMarkedConcurrent reports whether the manifest lets r run without the lock.
func isMarkedConcurrent(r *model.Resource) bool {
	return r.IsConcurrent() || r.IsLockFree()
}

// mayLeaveLock reports whether r is outside any pair, which another run could close, and the call is not nested too
// deeply.
func mayLeaveLock(r *model.Resource) bool {
	return !isInPair(r) && !isNestedTooDeeply()
}

// MayNeedLockLater reports whether a selection after the first has a resource that needs the lock if it is due. An
// earlier selection, such as a formatter, may make it due.
func (c *Call) MayNeedLockLater(whole *model.Manifest) bool {
	if len(c.selections) < 2 {
		return false
	}
	later := model.Selection{Only: listNames(c.selections[1:])}.Select(whole)
	return slices.ContainsFunc(later.Resources, func(r model.Resource) bool {
		// Here, a group with `steps` stands for a pattern without matches, which may later match any command.
		return (!r.IsGroup() || hasSteps(&r)) && !isMarkedConcurrent(&r) && r.Off == nil
	})
}

// isInPair reports whether r is an opener or a closer, or runs between them.
func isInPair(r *model.Resource) bool { return r.Pair != nil || r.IsInsidePair }

// IsServer reports whether r is the server. Its own exit code becomes settle's.
func (c *Call) IsServer(r *model.Resource) bool {
	return c.HasTerminal && slices.Equal(c.listLastNames(), []string{r.ID()}) && r.ExecEffects().NeedsNoState
}

func (c *Call) listLastNames() []string { return c.selections[len(c.selections)-1].names }

func (c *Call) mayRunConcurrently(r *model.Resource) bool {
	return NeedsNoLock(r) || c.IsServer(r) && mayLeaveLock(r)
}

// findConcurrentPhase returns the members of the last selection that need no lock, and that no command under the lock
// waits for. m has the resources of that selection. A command that may be refreshed counts as being under the lock
// for its dependencies.
func (c *Call) findConcurrentPhase(m *model.Manifest, memory *model.Memory) map[string]bool {
	names := c.listLastNames()
	members, concurrent := listMembers(m, names), map[string]bool{}
	mayBeLate := func(r *model.Resource) bool { // lock-free members keep their order
		return c.mayRunConcurrently(r) && (!r.IsLockFree() || slices.Equal(names, []string{r.ID()}))
	}
	isAwaited := markListedEarlier(m, mayBeLate)
	for _, n := range slices.Backward(m.Order) {
		r := &m.Resources[n]
		isLate := !isAwaited[n] && slices.Contains(members, r.ID()) && (r.IsGroup() || mayBeLate(r))
		if isLate && !r.IsGroup() && !isWaiting(r) {
			concurrent[r.ID()] = r.Off == nil
		}
		mayBeRefreshed := r.Subscribes() || len(memory.OwedTo(r)) > 0
		for _, e := range r.Upstream {
			isAwaited[e.On] = isAwaited[e.On] || !isLate || mayBeRefreshed
		}
	}
	return concurrent
}

// PredictConcurrentPhase returns the commands of the current selection that start after the lock is released.
func (s *Selections) PredictConcurrentPhase() map[string]bool {
	if s.HasNext() {
		return nil
	}
	return s.call.findConcurrentPhase(s.manifest, s.run.Memory)
}

// deferConcurrent wraps act so that the last selection under the lock skips the concurrent phase.
func (s *Selections) deferConcurrent(act engine.Act) engine.Act {
	concurrent := s.PredictConcurrentPhase()
	return func(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
		if !concurrent[t.ID] || t.Ask.Refresh.Due == model.Yes {
			return act(ctx, t)
		}
		s.concurrent.Store(t.ID, true)
		return model.Result{ID: t.ID, Status: model.Stable, Reason: "it starts after the lock is released"}, nil
	}
}

// IsDeferred reports whether command id was skipped under the lock, and starts in the concurrent phase.
func (s *Selections) IsDeferred(id string) bool {
	_, isLeft := s.concurrent.Load(id)
	return isLeft
}

// HasConcurrentPhase reports whether the run under the lock has left any command for later.
func (s *Selections) HasConcurrentPhase() bool { return slices.ContainsFunc(s.members, s.IsDeferred) }

// BeginConcurrentPhase continues the last selection without the lock. It returns the results of the resources that
// are not in the concurrent phase.
func (s *Selections) BeginConcurrentPhase() (done map[string]model.Result) {
	s.use(s.selectCurrent())
	s.underLock = map[string]model.Result{}
	for _, o := range s.latest {
		if !s.IsDeferred(o.ID) {
			s.underLock[o.ID] = o
		}
	}
	return s.underLock
}

// startOnlyConcurrent wraps act so that a selection without the lock starts only commands that need no lock.
func (s *Selections) startOnlyConcurrent(act engine.Act) engine.Act {
	firstTag := s.firstTag
	return func(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
		o, rest := act(ctx, t)
		switch {
		case rest == nil:
			return o, nil
		case !s.call.mayRunConcurrently(t.Resource):
			s.lacksLock.Store(true)
			advice := "call settle task again"
			if MayBeNested() {
				advice = "if the caller of this nested call has the lock, let it run these steps itself"
			}
			late := exit.Refuse(exit.Later, "%s has become due, and needs the lock: %s", t.ID, advice)
			return model.Result{ID: t.ID, Stop: late}, nil
		}
		return o, func(ctx context.Context, stage model.Stage) model.Result {
			// With a tag of its own, Ctrl-C does not end a daemon that a dependency has started.
			stage.ProcessTag = fmt.Sprintf("%s/free%d", s.run.Report().Run, firstTag+t.Index)
			return rest(ctx, stage)
		}
	}
}

// IsSummedUp reports whether one line at the end of the call replaces the failure report of a command.
func (c *Call) IsSummedUp(row *model.ResourceReport) bool {
	return c.IsUnlocked.Load() && (row.Status == model.Interrupted || row.ID == c.Server && row.Status == model.Failed)
}

// RunsServer reports whether id is the server, and the call has released the lock. c may be nil.
func (c *Call) RunsServer(id string) bool { return c != nil && c.IsUnlocked.Load() && c.Server == id }
