package supervisor

import (
	"errors"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// refreshLog has what has come of the refreshes of a run. A service whose refresh has failed may still run,
// with its former configuration.
type refreshLog struct {
	mu     sync.Mutex
	failed map[string]error // by id; also those that a guard has refused
	taken  map[string]bool
}

// WatchRefreshes extends a watch so that the verdict learns of the refreshes.
func (s *Supervisor) WatchRefreshes(w engine.Watch) engine.Watch {
	if !s.undoes() {
		return w
	}
	finished := w.Finished
	w.Finished = func(n int, o *model.Result) {
		s.refreshes.note(o)
		finished(n, o)
	}
	return w
}

func (l *refreshLog) note(o *model.Result) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.failed == nil {
		l.failed, l.taken = map[string]error{}, map[string]bool{}
	}
	isRefreshed := model.HasCause(o.Causes, model.CauseRefresh)
	hasFailed := isRefreshed && o.Status == model.Failed && !o.Ignored
	if hasFailed || model.HasCause(o.Causes, model.CauseOwed) {
		l.failed[o.ID] = errors.New("its refresh has failed: " + o.Reason)
	} else {
		delete(l.failed, o.ID)
	}
	if isRefreshed && o.Status == model.Changed {
		l.taken[o.ID] = true
	}
}

func (l *refreshLog) isTaken(id string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.taken[id]
}

// addFailures lets the sign of a service fail whose refresh has failed.
func (l *refreshLog) addFailures(answers []verdict.Answer) []verdict.Answer {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range answers {
		if a := &answers[i]; a.IsSign && a.Err == nil {
			a.Err = l.failed[a.ID]
		}
	}
	return answers
}

// listPostponed returns the resources that the recorded changes owe a refresh, and that the run has not tried.
func (s *Supervisor) listPostponed() (ids []string) {
	for _, owed := range s.opts.Journal.Memory().Owed {
		isOfRecord := slices.Contains(s.recorder.Record().Runs, owed.Since)
		if isOfRecord && !slices.Contains(ids, owed.ID) && s.isUntried(owed.ID) {
			ids = append(ids, owed.ID)
		}
	}
	return ids
}

// isUntried reports whether a declared resource was not selected, or was skipped.
func (s *Supervisor) isUntried(id string) bool {
	o := s.findResult(id)
	if o == nil {
		return s.opts.Project().Whole.ListIDs()[id]
	}
	return o.Blocks() && o.Status != model.Failed
}
