package task

import (
	"context"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/resources/exec"
)

// A free command needs no lock: it is concurrent, a lock-free task, or the server. The server is a single last name
// that has the terminal, and `unchanged: true` or `concurrent`. The tail is the set of free commands of the last turn,
// which start after the run has released the lock. This file decides which commands these are, and run/task_lock.go
// releases the lock.

// NeedsNoLock reports whether r may run in a call that never takes the lock. whole is its manifest.
func NeedsNoLock(whole *model.Manifest, r *model.Resource) bool {
	return isMarkedFree(r) && !r.Publishes() && mayLeaveLock(whole, r)
}

// isMarkedFree reports whether the manifest lets r run without the lock.
func isMarkedFree(r *model.Resource) bool { return r.Footprint.IsConcurrent || r.Footprint.IsLockFree }

// mayLeaveLock reports whether r is outside any pair, which another run could close, and the call is not nested too deeply.
func mayLeaveLock(whole *model.Manifest, r *model.Resource) bool {
	return !isInPair(whole, r) && !isNestedTooDeeply()
}

// MayNeedLockLater reports whether a turn after the first has a resource that needs the lock if it is due. An earlier turn, such
// as a formatter, may make it due.
func (c *Call) MayNeedLockLater(whole *model.Manifest) bool {
	if len(c.turns) < 2 {
		return false
	}
	later := model.Selection{Only: listNames(c.turns[1:])}.Select(whole)
	return slices.ContainsFunc(later.Resources, func(r model.Resource) bool {
		// Here, a group with `steps` stands for a pattern without matches, which may later match any command.
		return (!r.Footprint.IsGroup || hasSteps(&r)) && !isMarkedFree(&r) && r.Off == ""
	})
}

// isInPair reports whether r is an opener or a closer, or runs between them.
func isInPair(m *model.Manifest, r *model.Resource) bool {
	surrounds := func(other model.Resource) bool {
		return other.Pair != nil && slices.Contains(other.Pair.Inside, r.ID())
	}
	return r.Pair != nil || slices.ContainsFunc(m.Resources, surrounds)
}

// IsServer reports whether r is the server. Its own exit code becomes settle's.
func (c *Call) IsServer(r *model.Resource) bool {
	return c.HasTerminal && slices.Equal(c.turns[len(c.turns)-1].names, []string{r.ID()}) && exec.NeedsNoState(r.Spec)
}

func (c *Call) isFree(whole *model.Manifest, r *model.Resource) bool {
	return NeedsNoLock(whole, r) || c.IsServer(r) && mayLeaveLock(whole, r)
}

// findTail returns the free members of the last turn that no command under the lock waits for. m is the selection of that turn.
// A command that may be refreshed counts as being under the lock for its dependencies.
func (c *Call) findTail(whole, m *model.Manifest, memory *model.Memory) map[string]bool {
	names := c.turns[len(c.turns)-1].names
	members, tail := listMembers(m, names), map[string]bool{}
	mayBeLate := func(r *model.Resource) bool { // lock-free members keep their order
		return c.isFree(whole, r) && (!r.Footprint.IsLockFree || slices.Equal(names, []string{r.ID()}))
	}
	isAwaited := markListedEarlier(m, mayBeLate)
	for _, n := range slices.Backward(m.Order) {
		r := &m.Resources[n]
		isLate := !isAwaited[n] && slices.Contains(members, r.ID()) && (r.Footprint.IsGroup || mayBeLate(r))
		if isLate && !r.Footprint.IsGroup && !isWaiting(r) {
			tail[r.ID()] = r.Off == ""
		}
		mayBeRefreshed := r.Subscribes() || len(memory.OwedTo(r)) > 0
		for _, e := range r.Upstream {
			isAwaited[e.On] = isAwaited[e.On] || !isLate || mayBeRefreshed
		}
	}
	return tail
}

// PredictTail returns the commands of the current turn that start after the lock is released.
func (s *Turns) PredictTail() map[string]bool {
	if s.HasNext() {
		return nil
	}
	return s.call.findTail(s.run.Project.Whole, s.Manifest, s.run.Memory)
}

// leaveTail wraps act so that the last turn under the lock skips the tail.
func (s *Turns) leaveTail(act engine.Act) engine.Act {
	if s.HasNext() || s.run.Journal == nil {
		return act
	}
	tail := s.PredictTail()
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		if !tail[t.ID] || t.Ask.Refresh == model.Yes {
			return act(ctx, t)
		}
		s.tail.Store(t.ID, true)
		return model.Result{ID: t.ID, Status: model.Stable, Reason: "it starts after the lock is released"}, nil
	}
}

// IsInTail reports whether the run under the lock has left a command for later.
func (s *Turns) IsInTail(id string) bool {
	_, isLeft := s.tail.Load(id)
	return isLeft
}

// HasTail reports whether the run under the lock has left any command for later.
func (s *Turns) HasTail() bool { return slices.ContainsFunc(s.members, s.IsInTail) }

// BeginTail continues the last turn without the lock. It returns the results of the resources that are not in the tail.
func (s *Turns) BeginTail() (done map[string]model.Result) {
	s.use(s.selectTurn())
	s.beforeTail = map[string]model.Result{}
	for _, o := range s.latest {
		if !s.IsInTail(o.ID) {
			s.beforeTail[o.ID] = o
		}
	}
	return s.beforeTail
}

// startOnlyFree wraps act so that a turn without the lock starts only free commands. firstTag makes their process tags unique.
func (s *Turns) startOnlyFree(act engine.Act, firstTag int) engine.Act {
	if !s.call.IsUnlocked.Load() {
		return act
	}
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		o, rest := act(ctx, t)
		switch {
		case rest == nil:
			return o, nil
		case !s.call.isFree(s.run.Project.Whole, t.Resource):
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
