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

// A free command needs no lock: it is concurrent, or it is the server. The server is a last name that has the terminal and
// `unchanged: true`. The tail is the set of free commands of the last turn, which start after the run has released the lock.
// This file decides which commands these are, and run/task_lock.go releases the lock.

// IsConcurrent reports whether r may run in a call that never takes the lock. whole is its manifest.
func IsConcurrent(whole *model.Manifest, r *model.Resource) bool {
	return r.Footprint.IsConcurrent && !r.Publishes() && mayLeaveLock(whole, r)
}

// mayLeaveLock reports whether nothing but its own properties keeps r under the lock. Another run could close a pair around r.
func mayLeaveLock(whole *model.Manifest, r *model.Resource) bool {
	surrounds := func(other model.Resource) bool {
		return other.Pair != nil && slices.Contains(other.Pair.Inside, r.ID())
	}
	return r.Pair == nil && !isNestedTooDeeply() && !slices.ContainsFunc(whole.Resources, surrounds)
}

// IsServer reports whether r is the server. Its own exit code becomes settle's.
func (c *Call) IsServer(r *model.Resource) bool {
	return c.HasTerminal && slices.Equal(c.Turns[len(c.Turns)-1], []string{r.ID()}) && exec.NeedsNoState(r.Spec)
}

func (s *Turns) isFree(r *model.Resource) bool {
	whole := s.run.Project.Whole
	return IsConcurrent(whole, r) || s.call.IsServer(r) && mayLeaveLock(whole, r)
}

// findTail returns the free members of the turn that no command under the lock waits for. A command that may be refreshed
// counts as being under the lock for its dependencies.
func (s *Turns) findTail() map[string]bool {
	m, tail := s.Manifest, map[string]bool{}
	isAwaited := make([]bool, len(m.Resources))
	for _, n := range slices.Backward(m.Order) {
		r := &m.Resources[n]
		isLate := !isAwaited[n] && s.isMember(r.ID()) && (r.Footprint.IsGroup || s.isFree(r))
		if _, isWaiting := r.Spec.(*model.Waiting); isLate && !r.Footprint.IsGroup && !isWaiting {
			tail[r.ID()] = r.Off == ""
		}
		mayBeRefreshed := r.Subscribes() || len(s.run.Memory.OwedTo(r)) > 0
		for _, e := range r.Upstream {
			isAwaited[e.On] = isAwaited[e.On] || !isLate || mayBeRefreshed
		}
	}
	return tail
}

// leaveTail wraps act so that the last turn under the lock skips the tail.
func (s *Turns) leaveTail(act engine.Act) engine.Act {
	if !s.isLast || s.run.Journal == nil {
		return act
	}
	tail := s.findTail()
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
	s.use(model.Selection{Only: s.names}.Select(s.run.Project.Whole))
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
	isTogether := s.StartsTogether()
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		o, rest := act(ctx, t)
		switch {
		case rest == nil:
			return o, nil
		case !s.isFree(t.Resource):
			late := exit.Refuse(exit.Later, "%s has become due, and needs the lock: call settle task again", t.ID)
			return model.Result{ID: t.ID, Stop: late}, nil
		}
		return o, func(ctx context.Context, stage model.Stage) model.Result {
			// With a tag of its own, Ctrl-C does not end a daemon that a dependency has started.
			stage.ProcessTag = fmt.Sprintf("%s/free%d", s.run.Report().Run, firstTag+t.Index)
			stage.HasNoTerminal = isTogether
			return rest(ctx, stage)
		}
	}
}

// StartsTogether reports whether the turn runs without the lock, and starts several concurrent commands at once.
func (s *Turns) StartsTogether() bool {
	return s.call.IsUnlocked.Load() && !s.call.HasParallel && countConcurrent(s.Manifest, s.isMember) > 1
}

// MayStartTogether reports whether any turn may start several concurrent commands at once. m is the selection of the call.
func (c *Call) MayStartTogether(m *model.Manifest) bool {
	return !c.HasParallel && countConcurrent(m, c.IsNamed) > 1
}

func countConcurrent(m *model.Manifest, counts func(id string) bool) (count int) {
	for n := range m.Resources {
		if r := &m.Resources[n]; r.Footprint.IsConcurrent && r.Off == "" && counts(r.ID()) {
			count++
		}
	}
	return count
}

// IsSummedUp reports whether one line at the end of the call replaces the failure report of a command.
func (c *Call) IsSummedUp(row *model.ResourceReport) bool {
	return c.IsUnlocked.Load() && (row.Status == model.Interrupted || row.ID == c.Server && row.Status == model.Failed)
}

// RunsServer reports whether id is the server, and the call has released the lock. c may be nil.
func (c *Call) RunsServer(id string) bool { return c != nil && c.IsUnlocked.Load() && c.Server == id }
