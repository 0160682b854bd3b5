package walk

import (
	"context"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/model/shelltext"
)

// A command that the engine has stopped after a failure may have had to archive or convert the files that a later `file`
// deletes with `ensure: absent` or `purge`. So that deletion waits, unless it ends a login.

// stoppedCommands has the first-declared stopped command of each outermost role or type instance. The key "" stands for the
// whole manifest.
type stoppedCommands struct {
	mu    sync.Mutex
	first map[string]failure
}

func (s *stoppedCommands) add(r *model.Resource, f failure) {
	if !f.result.IsWorkLeft || !r.IsCommand() {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.first == nil {
		s.first = map[string]failure{}
	}
	for _, scope := range []string{"", findOutermostInstance(r)} {
		if first, exists := s.first[scope]; !exists || f.index < first.index {
			s.first[scope] = f
		}
	}
}

// find returns the first stopped command that can delay r.
func (s *stoppedCommands) find(r *model.Resource) (f failure, exists bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f, exists = s.first[findOutermostInstance(r)]
	return f, exists
}

// trackStopped wraps watch, so that it records the stopped commands of this pass and of earlier passes.
func (w *Walk) trackStopped(watch engine.Watch) engine.Watch {
	wrap := func(next func(int, *model.Result)) func(int, *model.Result) {
		return func(n int, o *model.Result) {
			w.stopped.add(w.node(n), failure{n, o})
			if next != nil {
				next(n, o)
			}
		}
	}
	watch.Finished, watch.Passed = wrap(watch.Finished), wrap(watch.Passed)
	return watch
}

func findOutermostInstance(r *model.Resource) string {
	if len(r.Origin.Instances) == 0 {
		return ""
	}
	return r.Origin.Instances[0]
}

// waitForStoppedCommand returns why declared resource n must not delete files, or the zero Stay.
func (w *Walk) waitForStoppedCommand(n int) prune.Stay {
	f, exists := w.stopped.find(w.node(n))
	if !exists || f.index > n || w.Schedule.AffectsLogins(n) {
		return prune.Stay{}
	}
	advice := "; correct that failure. If " + f.result.ID + " does not need these files, you can apply with `--only " +
		shelltext.Quote(w.node(n).ID()) + "`, or declare the removal before the commands"
	return waitFor(failedResource, f.cause(), "has failed and "+f.result.ID+" has not run"+advice)
}

// delayAbsent returns a skipped result if t is a `file` with `ensure: absent` that has to wait, or nil.
func (w *Walk) delayAbsent(t *engine.Node) *model.Result {
	if !t.Resource.IsAbsent() || t.Resource.Removal {
		return nil
	}
	stay := w.waitForStoppedCommand(t.Index)
	if !stay.IsSet() {
		return nil
	}
	return &model.Result{ID: t.ID, Status: model.Skipped, RootCause: stay.ID, Reason: stay.Text, IsStopped: true}
}

// findStoppedCommand delays a purge, even if the command was stopped in earlier runs too.
func findStoppedCommand(_ context.Context, d *dueRemoval) prune.Stay {
	if !d.removal.isPurge() {
		return prune.Stay{}
	}
	return d.walk.waitForStoppedCommand(d.removal.scheduled.Dir)
}
