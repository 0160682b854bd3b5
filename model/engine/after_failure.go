package engine

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// After a failure, a command that has work is skipped, so that a deployment does not follow a failed test. Other types
// go on, so that a failing deployment does not keep a revoked key in place. A command is checked before it is skipped,
// because an up-to-date command must not block its dependents. A command that is skipped with work counts as failed.

// failureIndex has the failures of a run that are not ignored. Each value is the first such resource that qualifies.
type failureIndex struct {
	first        int
	inInstance   map[string]int // by the id of the outermost role or type instance that has the resource
	byDependency map[int]int    // by a direct dependency of the resource
	commands     map[int]int    // like byDependency, but only commands
}

// noteFailure adds resource n to w.failures if it counts as failed, and Options.StopsCommands is set.
func (w *walk) noteFailure(n int) {
	if !w.opts.StopsCommands || !w.results[n].CountsAsFailed() {
		return
	}
	if w.failures == nil {
		w.failures = &failureIndex{first: n, inInstance: map[string]int{}, byDependency: map[int]int{}, commands: map[int]int{}}
		w.hasFailure.Store(true)
	}
	r := &w.m.Resources[n]
	if len(r.Origin.Instances) > 0 {
		addIfMissing(w.failures.inInstance, r.Origin.Instances[0], n)
	}
	for _, e := range r.Upstream {
		addIfMissing(w.failures.byDependency, e.On, n)
		if r.IsCommand() {
			addIfMissing(w.failures.commands, e.On, n)
		}
	}
}

func addIfMissing[K comparable](m map[K]int, key K, n int) {
	if _, exists := m[key]; !exists {
		m[key] = n
	}
}

// findStoppingFailure returns the failure after which resource n must not start.
func (w *walk) findStoppingFailure(n int) (failed int, isStopped bool) {
	r := &w.m.Resources[n]
	if w.failures == nil || w.servesCleanup(n) {
		return 0, false
	}
	failed = w.failures.first
	if len(r.Origin.Instances) > 0 {
		// An instance continues like a resource of another type, unless a part of it has failed.
		if failed, isStopped = w.failures.inInstance[r.Origin.Instances[0]]; !isStopped {
			return 0, false
		}
	}
	switch {
	case w.isReload(r):
		return findByPublisher(r, w.failures.byDependency)
	case r.IsCommand():
		return failed, true
	case r.Undo.Refresh != nil && w.hasRefresh(r): // a service
		return findByPublisher(r, w.failures.commands)
	}
	return 0, false
}

// findByPublisher returns a failure that depends on a publisher of r. That resource may have tested or migrated what r would
// load.
func findByPublisher(r *model.Resource, byDependency map[int]int) (failed int, exists bool) {
	for _, e := range r.Upstream {
		if dependent, hasFailed := byDependency[e.On]; e.Refresh && hasFailed {
			return dependent, true
		}
	}
	return 0, false
}

// hasRefresh reports whether a publisher has refreshed r in this run, or an earlier run owes r a refresh.
func (w *walk) hasRefresh(r *model.Resource) bool {
	isRefreshing := func(e model.Edge) bool { return e.Refresh && w.results[e.On].Refreshes == model.Yes }
	return len(w.plan.Memory.OwedTo(r)) > 0 || slices.ContainsFunc(r.Upstream, isRefreshing)
}

// servesCleanup reports whether resource n is a closer, or an opener whose pair has an owed closer inside.
func (w *walk) servesCleanup(n int) bool {
	p := w.pairOf(n)
	return p != nil && (p.closer == n || slices.ContainsFunc(p.inside, w.mustClose))
}

// isReload reports whether r runs only for a refresh, and is known to subscribe to no command. A subscriber of a command
// may be the deployment of a build.
func (w *walk) isReload(r *model.Resource) bool {
	if !r.IsRefreshOnly() || !r.Subscribes() || r.HasUnselectedPublisher {
		return false
	}
	return !slices.ContainsFunc(r.Upstream, func(e model.Edge) bool {
		return e.Refresh && w.m.Resources[e.On].IsCommand()
	})
}

// skipAfterFailure ends resource n, which has work, if it must not start after a failure. It reports whether it did.
func (w *walk) skipAfterFailure(n int) bool {
	failed, isStopped := w.findStoppingFailure(n)
	if !isStopped {
		return false
	}
	w.running--
	if s := w.nodes[n].setback; s != nil { // the failure of its first try stands
		w.conclude(n, s.result)
		return true
	}
	w.results[n].IsStopped, w.results[n].IsWorkLeft = true, !w.m.Resources[n].IgnoreFailure
	w.skip(n, failed)
	return true
}
