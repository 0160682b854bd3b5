package engine

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// A package waits for all repositories, so the resources between it and a repository further down overtake
// it. No order suits all of them: one may need the package, and the repository may need another, without
// an edge that says so. So a resource keeps its place, and gets a second try after the package if it fails.

// setback is the first try of a resource that waits for its second.
type setback struct {
	result    model.Result
	overtaken []int // the packages that it waits for
}

// postpone reports whether a resource that has ended waits for a second try. With one job, a failure that
// cannot get one gets advice.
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
		o.Notes = append(o.Notes, w.explainOvertaking(n, overtaken))
		return false
	}
	w.nodes[n].setback = &setback{result: *o, overtaken: overtaken}
	w.dismiss(n)
	w.countActed(n, o) // later checks must not use what was read before this try
	for _, p := range overtaken {
		if w.nodes[p].endedAt == 0 {
			w.nodes[n].waits++
			w.nodes[p].downstream = append(w.nodes[p].downstream, n)
		}
	}
	if w.nodes[n].waits == 0 { // the packages have ended while it watched what it had started
		w.makeReady(n)
	}
	return true
}

// isWorthAnotherTry reports whether a resource has failed, or a preview expects that. An ignored
// failure keeps its place, because its run succeeds.
func (w *walk) isWorthAnotherTry(o *model.Result) bool {
	switch {
	case o.Ignored, o.Holds, o.Stop != nil:
		return false
	case o.Pending && o.Fails == model.Yes:
		return true
	case w.opts.WarningsFail && len(o.Warnings) > 0: // the work may be done, and would not warn again
		return false
	}
	return o.Status == model.Failed
}

// listOvertaken returns the packages above a resource that waited for a repository when it
// started. It leaves out those that wait for the resource itself.
func (w *walk) listOvertaken(n int) (overtaken []int) {
	if w.m.Resources[n].Removal {
		return nil
	}
	for _, p := range w.listFollowers() {
		if p < n && w.findRepository(p, w.nodes[n].startedAt) >= 0 {
			overtaken = append(overtaken, p)
		}
	}
	if len(overtaken) == 0 {
		return nil
	}
	waitsForIt := w.markDownstream(n)
	return slices.DeleteFunc(overtaken, func(p int) bool { return waitsForIt[p] })
}

// listFollowers returns the packages that wait for a repository, without those of earlier passes.
func (w *walk) listFollowers() []int {
	if w.followers != nil {
		return w.followers
	}
	w.followers = []int{}
	for p := range w.nodes {
		if !w.hadEnded(p, 0) && w.findRepository(p, 0) >= 0 {
			w.followers = append(w.followers, p)
		}
	}
	return w.followers
}

// hadEnded reports whether a resource had ended at a value of walk.ended, or in an earlier pass.
func (w *walk) hadEnded(n, at int) bool {
	_, isDone := w.plan.Done[w.results[n].ID]
	return isDone || w.nodes[n].endedAt != 0 && w.nodes[n].endedAt <= at
}

// findRepository returns the lowest repository for which a package waited at a value of walk.ended, or -1.
func (w *walk) findRepository(p, at int) int {
	lowest := -1
	for _, n := range packages.ListAwaited(w.m, p) {
		if !w.hadEnded(n, at) {
			lowest = max(lowest, n)
		}
	}
	return lowest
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

// explainOvertaking names the package that a resource most likely needs, else the nearest.
func (w *walk) explainOvertaking(n int, overtaken []int) string {
	nearestFirst := slices.Clone(overtaken)
	slices.Reverse(nearestFirst)
	p := slices.MaxFunc(nearestFirst, func(a, b int) int {
		return cmp.Compare(rankMaker(&w.m.Resources[n], &w.m.Resources[a]), rankMaker(&w.m.Resources[n], &w.m.Resources[b]))
	})
	return fmt.Sprintf("its turn comes before %s, which waits for %s: if it needs that package, add require: %[1]s",
		w.results[p].ID, w.results[w.findRepository(p, w.nodes[n].startedAt)].ID)
}

// isSetbackFinal reports whether a second try is of no use, because none of the packages has changed.
func (w *walk) isSetbackFinal(n int) bool {
	s := w.nodes[n].setback
	return s != nil && !slices.ContainsFunc(s.overtaken, func(p int) bool {
		o := &w.results[p]
		return o.Pending || o.Began || o.Status == model.Changed
	})
}

// concludeSetbacks gives their first result to the resources whose second try a stopped walk has not reached.
func (w *walk) concludeSetbacks() {
	for n := range w.nodes {
		if s := w.nodes[n].setback; s != nil && w.nodes[n].endedAt == 0 {
			w.conclude(n, s.result)
		}
	}
}

// addFirstTry returns the result of a resource with the effects of its first try, if it has had two.
func (w *walk) addFirstTry(n int, o model.Result) model.Result {
	s := w.nodes[n].setback
	switch {
	case s == nil:
		return o
	case o.Status == model.NotReached && o.Stop == nil: // the walk stopped between its check and its work
		return s.result
	case !s.result.Began:
		return o
	case o.Status == model.Stable && model.HasCause(o.Causes, model.CauseGuard): // half of the work may satisfy a guard
		s.result.Notes = append(s.result.Notes, w.explainOvertaking(n, s.overtaken))
		return s.result
	}
	o = keepEarlier(o, &w.m.Resources[n], true)
	o.Acted = true
	o.Began = true
	o.Attempts += s.result.Attempts
	o.Duration += s.result.Duration
	o.Measures.Add(s.result.Measures)
	o.Notes = append(o.Notes, "it has failed and was tried again, because "+w.explainOvertaking(n, s.overtaken))
	return o
}

// recallLastState returns the last state of a resource, which a first try may have changed.
func (w *walk) recallLastState(n int) string {
	if s := w.nodes[n].setback; s != nil && s.result.Acted {
		return s.result.LastState
	}
	return w.plan.Memory.LastStateOf(&w.m.Resources[n])
}

// recallUnfinished returns the run that has left the creates of a resource unfinished, as a first try can.
func (w *walk) recallUnfinished(n int) string {
	if s := w.nodes[n].setback; s != nil && s.result.Began && s.result.Missing {
		return w.plan.Run
	}
	return w.plan.Memory.UnfinishedIn(&w.m.Resources[n])
}
