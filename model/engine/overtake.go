package engine

import (
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// A package resource waits for all repository resources. So resources declared between the package and a later repository
// run before the package: they "overtake" it. No fixed order is always right, because one such resource may need the
// package while the repository needs another, with no declared dependency. So each keeps its position, and is retried after
// the package if it fails.

// setback is the failed first try of a resource that will be retried after some packages.
type setback struct {
	result    model.Result
	overtaken []int // the packages that the retry waits for
}

// postpone schedules a retry for a failed resource that ran before a package declared above it, and reports whether it did.
// It applies only with one job.
func (w *walk) postpone(n int, o *model.Result) bool {
	if w.opts.Jobs > 1 || w.nodes[n].setback != nil || !w.isWorthAnotherTry(o) {
		return false
	}
	overtaken := w.listOvertaken(n)
	if len(overtaken) == 0 {
		return false
	}
	isLater := func(p int) bool { return w.nodes[p].isOutside }
	if w.opts.FailFast || slices.ContainsFunc(overtaken, isLater) {
		return false
	}
	w.nodes[n].setback = &setback{result: *o, overtaken: overtaken}
	w.dismiss(n)
	w.countActed(n, o) // invalidates state that was cached before this try
	for _, p := range overtaken {
		if w.nodes[p].endedAt == 0 {
			w.nodes[n].waits++
			w.nodes[p].downstream = append(w.nodes[p].downstream, n)
		}
	}
	if w.nodes[n].waits == 0 { // the packages finished while the resource was watching its change
		w.makeReady(n)
	}
	return true
}

// isWorthAnotherTry reports whether a resource failed, or is certain to fail according to the plan. An ignored failure is
// not retried, because the run succeeds anyway.
func (w *walk) isWorthAnotherTry(o *model.Result) bool {
	switch {
	case o.Ignored, o.Holds, o.Stop != nil:
		return false
	case o.Pending && o.Fails == model.Yes:
		return true
	case w.opts.WarningsFail && len(o.Warnings()) > 0: // the change may be complete, and a retry would lose the warning
		return false
	}
	return o.Status == model.Failed
}

// listOvertaken returns the packages declared above resource n that were still waiting for a repository when n started. It
// omits packages that depend on n.
func (w *walk) listOvertaken(n int) (overtaken []int) {
	if r := &w.m.Resources[n]; r.Removal || r.Pair != nil { // an opener must not run twice without its closer
		return nil
	}
	for _, p := range w.listFollowers() {
		if p < n && w.awaitsRepository(p, w.nodes[n].startedAt) {
			overtaken = append(overtaken, p)
		}
	}
	if len(overtaken) == 0 {
		return nil
	}
	waitsForIt := w.markDownstream(n)
	return slices.DeleteFunc(overtaken, func(p int) bool { return waitsForIt[p] })
}

// listFollowers returns the packages that wait for a repository, except packages finished in an earlier pass.
func (w *walk) listFollowers() []int {
	if w.followers != nil {
		return w.followers
	}
	w.followers = []int{}
	for p := range w.nodes {
		if !w.hadEnded(p, 0) && w.awaitsRepository(p, 0) {
			w.followers = append(w.followers, p)
		}
	}
	return w.followers
}

// hadEnded reports whether resource n had finished when the counter walk.ended was at, or in an earlier pass.
func (w *walk) hadEnded(n, at int) bool {
	_, isDone := w.plan.Done[w.results[n].ID]
	return isDone || w.nodes[n].endedAt != 0 && w.nodes[n].endedAt <= at
}

// awaitsRepository reports whether package p was still waiting for a repository when the counter walk.ended was at.
func (w *walk) awaitsRepository(p, at int) bool {
	return slices.ContainsFunc(packages.ListAwaited(w.m, p), func(n int) bool { return !w.hadEnded(n, at) })
}

// markDownstream marks the resources that cannot start before n has ended.
func (w *walk) markDownstream(n int) []bool {
	marked := make([]bool, len(w.nodes))
	for open := []int{n}; len(open) > 0; open = open[1:] {
		for _, d := range w.nodes[open[0]].downstream {
			if !marked[d] {
				marked[d] = true
				open = append(open, d)
			}
		}
	}
	return marked
}

// isSetbackFinal reports whether retrying resource n is pointless because none of the packages that it waited for changed.
func (w *walk) isSetbackFinal(n int) bool {
	s := w.nodes[n].setback
	return s != nil && !slices.ContainsFunc(s.overtaken, func(p int) bool {
		o := &w.results[p]
		return o.Pending || o.Began || o.Status == model.Changed
	})
}

// concludeSetbacks finalizes resources whose retry never ran because the walk stopped. They keep the result of their first
// try.
func (w *walk) concludeSetbacks() {
	for n := range w.nodes {
		if s := w.nodes[n].setback; s != nil && w.nodes[n].endedAt == 0 {
			w.conclude(n, s.result)
		}
	}
}

// addFirstTry merges the effects of a failed first try into o, the result of the retry. Without a retry it returns o.
func (w *walk) addFirstTry(n int, o model.Result) model.Result {
	s := w.nodes[n].setback
	switch {
	case s == nil:
		return o
	case o.Status == model.NotReached && o.Stop == nil: // the walk stopped between the retry's Check and Run
		return s.result
	case !s.result.Began:
		return o
	case o.Status == model.Stable && model.HasCause(o.Causes, model.CauseGuard): // a half-finished first try may satisfy a guard
		return s.result
	}
	o = keepEarlier(o, &w.m.Resources[n], true)
	o.Acted = true
	o.Began = true
	o.Attempts += s.result.Attempts
	o.Duration += s.result.Duration
	o.Measures.Add(s.result.Measures)
	return o
}
