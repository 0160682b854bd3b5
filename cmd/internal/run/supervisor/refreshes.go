package supervisor

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// refreshLog has the refreshes that have failed in a run. A service whose refresh has failed may still run,
// with its former configuration. Only a process that has started since has the new configuration.
type refreshLog struct {
	mu     sync.Mutex
	failed map[string]failedRefresh // by id; also those that a guard has refused
}

type failedRefresh struct {
	err   error
	began time.Time
}

// precedes reports whether the process of a service is newer than its failed refresh.
func (f failedRefresh) precedes(a *verdict.Answer) bool { return a.Started.After(f.began) }

// WatchRefreshes extends a watch so that the verdict learns of the refreshes.
func (s *Supervisor) WatchRefreshes(w engine.Watch) engine.Watch {
	if !s.run.Undoes() {
		return w
	}
	finished := w.Finished
	w.Finished = func(n int, o *model.Result) {
		s.refreshes.note(o)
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

// addFailures lets the sign of a service fail that still has the process from before its failed refresh.
// A refresh that only earlier runs have caused makes this run no worse.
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

// noteRecovered names the services that run although their resource has failed.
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

// noteOwedRestarts names the changed objects that a service has not taken up, because a failure has kept it from its refresh.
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

// listChangedObjects returns the ids of the resources, other than commands, that the run has changed and not undone.
func (s *Supervisor) listChangedObjects() map[string]bool {
	changed := map[string]bool{}
	for n := range s.run.Project.Manifest.Resources {
		o := &s.run.Walked.Results[n]
		changed[o.ID] = o.Status == model.Changed && len(s.run.Walked.Manifest.Resources[n].Objects) > 0
	}
	if undone := s.run.Report().Undo; undone != nil {
		for i := range undone.Resources {
			delete(changed, undone.Resources[i].ID)
		}
	}
	return changed
}
