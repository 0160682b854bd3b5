package engine

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// After a failure, a command that has work is skipped, so that a deployment does not follow a failed test. Other types
// go on, so that a failing deployment does not keep a revoked key in place. A command is checked before it is skipped,
// because an up-to-date command must not block its dependents.

// failureIndex has the failures of a run that are not ignored. Each value is the first such resource that qualifies.
type failureIndex struct {
	first        int
	inInstance   map[string]int // by the id of a role or type instance that has the resource
	byDependency map[int]int    // by a direct dependency of the resource
}

// noteFailure adds resource n to w.failures if it has failed, and Options.StopsCommands is set.
func (w *walk) noteFailure(n int) {
	if o := &w.results[n]; !w.opts.StopsCommands || o.Status != model.Failed || o.Ignored {
		return
	}
	if w.failures == nil {
		w.failures = &failureIndex{first: n, inInstance: map[string]int{}, byDependency: map[int]int{}}
		w.hasFailure.Store(true)
	}
	for _, id := range w.m.Resources[n].Instances {
		addIfMissing(w.failures.inInstance, id, n)
	}
	for _, e := range w.m.Resources[n].Upstream {
		addIfMissing(w.failures.byDependency, e.On, n)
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
	if w.failures == nil || !r.Footprint.IsCommand || w.servesCleanup(n) {
		return 0, false
	}
	failed = w.failures.first
	if len(r.Instances) > 0 { // an instance goes on like a resource of another type, unless a part of it has failed
		if failed, isStopped = w.failures.inInstance[r.Instances[len(r.Instances)-1]]; !isStopped {
			return 0, false
		}
	}
	if !w.isReload(r) {
		return failed, true
	}
	for _, e := range r.Upstream { // a failed dependent of the publisher may have tested what the reload would load
		if dependent, hasFailed := w.failures.byDependency[e.On]; e.Refresh && hasFailed {
			return dependent, true
		}
	}
	return 0, false
}

// servesCleanup reports whether resource n is a closer, or an opener whose pair has an owed closer inside.
func (w *walk) servesCleanup(n int) bool {
	p := w.pairOf(n)
	return p != nil && (p.closer == n || slices.ContainsFunc(p.inside, w.mustClose))
}

// isReload reports whether r runs only for a refresh, and is known to subscribe to no command. A subscriber of a command
// may be the deployment of a build.
func (w *walk) isReload(r *model.Resource) bool {
	if !r.Footprint.IsRefreshOnly || !r.Subscribes() || r.HasUnselectedPublisher {
		return false
	}
	return !slices.ContainsFunc(r.Upstream, func(e model.Edge) bool { return e.Refresh && w.m.Resources[e.On].Footprint.IsCommand })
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
	w.results[n].IsStopped = true
	w.skip(n, failed)
	return true
}
