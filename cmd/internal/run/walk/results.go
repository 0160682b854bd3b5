package walk

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// progress collects the results of finished nodes. It stays empty if the schedule has only declared resources.
type progress struct {
	mu       sync.Mutex
	results  []*model.Result // by node index
	failures []failure       // sorted by node index
	guarded  []int           // declared resources that `onlyif` skipped, or may skip
	declared int             // number of finished declared resources
}

// trackResults wraps shown in a Watch that also records results in w.progress. A directory and its purge are displayed as one
// resource, which finishes with the purge.
func (w *Walk) trackResults(ctx context.Context, shown engine.Watch) engine.Watch {
	if len(w.Schedule.Nodes) == len(w.declared) {
		return shown
	}
	watch := engine.Watch{Output: shown.Output, CommandStarts: shown.CommandStarts}
	watch.Started = func(n int) {
		switch {
		case w.kindOf(n) == schedule.KindPurge:
			shown.Started(w.Schedule.RemovalAt(n).Dir)
		case !w.hasPurge(n):
			shown.Started(n)
		}
	}
	watch.Finished = func(n int, o *model.Result) {
		w.revealFailure(n, o)
		w.noteResult(n, o)
		switch {
		case w.kindOf(n) == schedule.KindPurge:
			dir := w.Schedule.RemovalAt(n).Dir
			shown.Finished(dir, new(mergePurge(*w.resultOf(dir), o)))
		case !w.hasPurge(n):
			shown.Finished(n, o)
		}
	}
	// A result from an earlier pass takes effect only at its position in the run order. The resource may have failed only
	// because a removal before that position had to wait for a fact.
	watch.Passed = func(n int, o *model.Result) {
		w.putBack(ctx, n, o)
		w.noteResult(n, o)
		if w.Schedule.IsLast && w.hasPurge(n) && !o.Blocks() {
			w.listEntries(ctx, n)
		}
	}
	return watch
}

// hasPurge reports whether node n is a directory that purges undeclared entries.
func (w *Walk) hasPurge(n int) bool {
	return w.kindOf(n) == schedule.KindResource && schedule.Purges(w.node(n))
}

// listEntries rechecks a directory from an earlier pass so that it lists the entries to purge, because the manifest was
// reloaded since.
func (w *Walk) listEntries(ctx context.Context, dir int) {
	_, _ = w.probeDeclared(ctx, dir, model.Ask{ID: w.node(dir).ID()}) // on error, the purge deletes nothing
}

func (w *Walk) noteResult(n int, o *model.Result) {
	p := &w.progress
	p.mu.Lock()
	defer p.mu.Unlock()
	p.results[n] = o
	if w.kindOf(n) == schedule.KindResource {
		p.declared++
		if prune.IsStoppedByOnlyif(o) || mayBeStopped(o) {
			p.guarded = append(p.guarded, n)
		}
	}
	if isFailure(w.node(n), o) {
		at, _ := slices.BinarySearchFunc(p.failures, n, func(f failure, n int) int { return cmp.Compare(f.index, n) })
		p.failures = slices.Insert(p.failures, at, failure{n, o})
	}
}

// resultOf returns the result of node n, or nil if it has not finished.
func (w *Walk) resultOf(n int) *model.Result {
	w.progress.mu.Lock()
	defer w.progress.mu.Unlock()
	return w.progress.results[n]
}

// hasStatus reports whether node n finished with one of the given statuses.
func (w *Walk) hasStatus(n int, statuses ...model.Status) bool {
	o := w.resultOf(n)
	return o != nil && slices.Contains(statuses, o.Status)
}

// hasEndedWell reports whether node n finished and does not block its dependents.
func (w *Walk) hasEndedWell(n int) bool {
	o := w.resultOf(n)
	return o != nil && !o.Blocks()
}

func (p *progress) countDeclared() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.declared
}

func (p *progress) listGuarded() []int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Sorted(slices.Values(p.guarded))
}

// listSucceeded returns the ids of the resources that now match their declaration or, in a plan, will.
func (p *progress) listSucceeded() map[string]bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	ids := map[string]bool{}
	for _, o := range p.results {
		if o != nil && isAsDeclared(o) {
			ids[o.ID] = true
		}
	}
	return ids
}

// listEnded returns the finished nodes as Plan.Done for another traversal. Their refreshes are left out, because this
// traversal delivers them.
func (w *Walk) listEnded() map[string]model.Result {
	w.progress.mu.Lock()
	defer w.progress.mu.Unlock()
	done := map[string]model.Result{}
	for id, o := range w.Schedule.Input.Done { // results of earlier passes that this pass may not have reached yet
		if hasSucceeded(&o) {
			done[id] = model.Result{ID: id, Status: model.Stable, Acted: o.Acted}
		}
	}
	for _, o := range w.progress.results {
		switch {
		case o == nil || o.Pending:
		case o.Blocks():
			done[o.ID] = model.Result{ID: o.ID, Status: model.Skipped, Acted: o.Acted}
		default:
			done[o.ID] = model.Result{ID: o.ID, Status: model.Stable, Acted: o.Acted}
		}
	}
	return done
}

func hasSucceeded(o *model.Result) bool { return o.Status == model.Stable || o.Status == model.Changed }

func isStoppedByGuard(o *model.Result) bool { return model.HasCause(o.Causes, model.CauseGuard) }

// isAsDeclared reports whether result o leaves the resource's objects as declared or, in a plan, will.
func isAsDeclared(o *model.Result) bool { return !o.Blocks() && !hasFailed(o) && !isStoppedByGuard(o) }
