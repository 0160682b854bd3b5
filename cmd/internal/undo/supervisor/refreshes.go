package supervisor

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// refreshLog tracks the refreshes (restarts and reloads) that failed in a run. Such a service may look healthy while it
// still uses its old configuration, unless its process has restarted since.
type refreshLog struct {
	mu     sync.Mutex
	failed map[string]failedRefresh // by resource id; includes refreshes that a guard blocked
}

type failedRefresh struct {
	err   error
	began time.Time
}

// precedes reports whether the service's current process started after the failed refresh began.
func (f failedRefresh) precedes(a *verdict.Answer) bool { return a.Started.After(f.began) }

// WatchRefreshes wraps w to record which refreshes succeed and which fail, for post-apply verification.
func (s *Supervisor) WatchRefreshes(w engine.Watch) engine.Watch {
	if !s.run.HasAutoUndo() {
		return w
	}
	finished := w.Finished
	w.Finished = func(n int, o *model.Result) {
		s.refreshes.note(o)
		s.holds.noteResult(o)
		if o.Status == model.Changed && model.HasCause(o.Causes, model.CauseRefresh) {
			s.run.NoteRefreshed(o.ID)
		}
		finished(n, o)
	}
	return w
}

func (l *refreshLog) note(o *model.Result) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.failed == nil {
		l.failed = map[string]failedRefresh{}
	}
	isRefreshed := model.HasCause(o.Causes, model.CauseRefresh)
	hasFailed := isRefreshed && o.Status == model.Failed && !o.Ignored
	if hasFailed || model.HasCause(o.Causes, model.CauseOwed) {
		l.failed[o.ID] = failedRefresh{errors.New("its refresh has failed: " + o.Reason), time.Now().Add(-o.Duration)}
	} else {
		delete(l.failed, o.ID)
	}
}

// addFailures fails a service's built-in health check if its refresh failed and its old process is still running. A refresh
// that only earlier runs triggered is ignored, because it is not this run's regression.
func (s *Supervisor) addFailures(answers []verdict.Answer) []verdict.Answer {
	l := &s.refreshes
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range answers {
		a := &answers[i]
		failed := l.failed[a.ID]
		isStale := failed.err != nil && !failed.precedes(a)
		if a.IsSign && a.Err == nil && isStale && s.run.Record().Refreshes(a.ID) {
			a.Err = failed.err
		}
	}
	return answers
}

// noteRecovered adds a note for each service whose refresh failed, but that its service manager has since restarted.
func (s *Supervisor) noteRecovered(answers []verdict.Answer) {
	s.refreshes.mu.Lock()
	defer s.refreshes.mu.Unlock()
	for _, a := range answers {
		if failed, hasFailed := s.refreshes.failed[a.ID]; hasFailed && a.Status() == model.CheckPassed && failed.precedes(&a) {
			s.run.Note(a.ID+" has failed, but its manager has started it again with the new configuration",
				"the next apply repeats the refresh, and applies what depends on it")
		}
	}
}

// findSkippedRefreshes returns the owed refreshes whose publisher has succeeded, and whose subscriber a failure has kept
// from running. Such a change is not live yet, so a passing health check has not tested it.
func (s *Supervisor) findSkippedRefreshes() map[model.OwedRefresh]bool {
	results := s.run.Walked.Results
	hasFailed := func(o model.Result) bool { return o.Status == model.Failed && !o.Ignored }
	if s.run.Journal == nil || !slices.ContainsFunc(results, hasFailed) {
		return nil
	}
	byID := make(map[string]model.Result, len(results))
	for n := range results {
		byID[results[n].ID] = results[n]
	}
	skipped := map[model.OwedRefresh]bool{}
	for _, owed := range s.run.Journal.Memory().Owed {
		subscriber, isSelected := byID[owed.ID]
		if publisher := byID[owed.By]; !isSelected || publisher.Blocks() {
			continue
		}
		if subscriber.Status == model.NotReached || hasFailed(byID[subscriber.RootCause]) {
			skipped[owed] = true
		}
	}
	return skipped
}

// noteOwedRestarts adds a note for each service whose refresh was skipped after another resource failed. The service will
// load the changed files at its next start.
func (s *Supervisor) noteOwedRestarts() {
	if s.run.Journal == nil || !slices.ContainsFunc(s.run.Walked.Results, func(o model.Result) bool { return o.Status == model.Failed }) {
		return
	}
	declared, owed := s.run.Project.Manifest.Resources, s.run.Journal.Memory().Owed
	changed := s.listChangedObjects()
	for n := range declared {
		o := &s.run.Walked.Results[n]
		if o.Status != model.Skipped || o.RootCause == "" || !prune.OwnsKind(&declared[n], model.ObjectUnit) {
			continue
		}
		var publishers []string
		for _, refresh := range owed {
			if refresh.ID == o.ID && changed[refresh.By] {
				publishers = append(publishers, refresh.By)
			}
		}
		if len(publishers) > 0 {
			s.run.Note(o.ID+" was not refreshed, because "+o.RootCause+" has failed; its next start, as after a reboot, takes the new "+model.ListPaths(publishers),
				"correct the failure, or revert that change, and apply")
		}
	}
}

// listChangedObjects returns the ids of the resources that the run changed and did not roll back, excluding commands.
func (s *Supervisor) listChangedObjects() map[string]bool {
	changed := map[string]bool{}
	for n := range s.run.Project.Manifest.Resources {
		o := &s.run.Walked.Results[n]
		changed[o.ID] = o.Status == model.Changed && len(s.run.Walked.Manifest.Resources[n].Objects.Claims) > 0
	}
	if undone := s.run.Report().Undo; undone != nil {
		for i := range undone.Resources {
			delete(changed, undone.Resources[i].ID)
		}
	}
	return changed
}
