package walk

import (
	"context"
	"errors"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/model/packages"
)

// A package waits for all repositories, so the resources between it and a repository further down overtake it.
// The engine gives a second try to those that fail. Those that find nothing to do are asked again if the package
// changes, because it may bring the file that they remove, or the directory that their guard tests.

// overtaker is a declared resource whose place in the order is before that of a package above it. Numbers are nodes.
type overtaker struct {
	node       int
	overtaken  int // the nearest such package that changes
	repository int // for which that package waits
}

// listOvertakers returns the resources that have overtaken a package which has changed, or in a plan will. They are
// in the order of the manifest, and the same with any number of jobs.
func (w *Walk) listOvertakers() (list []overtaker) {
	order := w.Schedule.Manifest.Order
	isListed := map[int]bool{}
	for p := range slices.Backward(w.declared) {
		if o := &w.Decisions[p]; !o.Pending && o.Status != model.Changed {
			continue
		}
		place := w.findLastRepository(p)
		if place < 0 {
			continue
		}
		isAwaited := w.markUpstream(p)
		for _, n := range order[:place] {
			isBelow := p < n && n < len(w.declared)
			if isBelow && !isAwaited[n] && !isListed[n] {
				isListed[n] = true
				list = append(list, overtaker{node: n, overtaken: p, repository: order[place]})
			}
		}
	}
	slices.SortFunc(list, func(a, b overtaker) int { return a.node - b.node })
	return list
}

// findLastRepository returns the place in the order of the last repository for which a package waits, or -1.
func (w *Walk) findLastRepository(p int) int {
	m := w.Schedule.Manifest
	last := -1
	for _, n := range packages.ListAwaited(m, p) {
		last = max(last, slices.Index(m.Order, n))
	}
	return last
}

// markUpstream marks the nodes for which a node waits, directly or not.
func (w *Walk) markUpstream(n int) map[int]bool {
	marked := map[int]bool{}
	for open := []int{n}; len(open) > 0; open = open[1:] {
		for _, e := range w.node(open[0]).Upstream {
			if !marked[e.On] {
				marked[e.On] = true
				open = append(open, e.On)
			}
		}
	}
	return marked
}

// findPurge returns the node of the purge of a directory, or -1.
func (w *Walk) findPurge(dir int) int {
	for _, r := range w.removals {
		if r.isPurge() && r.scheduled.Dir == dir {
			return r.scheduled.Index
		}
	}
	return -1
}

// foundNothingToDo reports whether the check of a node has ended its turn.
func (w *Walk) foundNothingToDo(n int) bool {
	o := &w.Decisions[n]
	return o.Status == model.Stable && !o.Acted && w.node(n).Off == ""
}

// hasBecomeDue asks a resource that has ended again. A directory lists the entries for its purge at its own turn,
// so the purge is asked even if the directory has changed.
func (w *Walk) hasBecomeDue(ctx context.Context, n int) bool {
	if purge := w.findPurge(n); purge >= 0 && isAsDeclared(&w.Decisions[n]) {
		return w.isDueNow(ctx, n) || w.isDueNow(ctx, purge)
	}
	return w.foundNothingToDo(n) && w.isDueNow(ctx, n)
}

// isDueNow asks as at the start of a second walk: a probe could get what a type or the guard of an instance has
// read before the package. It also counts a check that fails, so that the second walk reports it.
func (w *Walk) isDueNow(ctx context.Context, n int) bool {
	t := engine.Task{Resource: w.node(n), Index: n, Ask: w.askAfter(n, &w.Decisions[n])}
	t.Ask.IsRepeated = true
	w.prepare(ctx, &t)
	d, err := t.Resource.Spec.Check(ctx, t.Ask)
	if _, isUnready := errors.AsType[model.UnreadyError](err); isUnready { // as while its server restarts
		return false
	}
	return err != nil || d.Act && !d.Optional
}

// repeatForPackages goes through the manifest again from the first overtaker that is due by now. What stands above
// it had its turn before the package in any case.
func (w *Walk) repeatForPackages(ctx context.Context) error {
	due := slices.DeleteFunc(w.listOvertakers(), func(o overtaker) bool { return !w.hasBecomeDue(ctx, o.node) })
	if len(due) == 0 || ctx.Err() != nil {
		return nil //nolint:nilerr // the caller reports an interrupted run
	}
	if w.hasBlockingResult() || w.run.Project.Facts.FindUnsteady(ctx) != "" {
		for _, o := range due {
			w.alertRun(w.node(o.node).ID()+" is due by now: "+w.explainOvertaking(o),
				"apply once more, and add require: "+w.node(o.overtaken).ID())
		}
		return nil
	}
	w.secondNotes = map[int]string{}
	for _, o := range due {
		w.secondNotes[o.node] = "settle has looked at it again: " + w.explainOvertaking(o)
	}
	return w.repeat(ctx, due[0].node)
}

func (w *Walk) explainOvertaking(o overtaker) string {
	return "its turn came before " + w.node(o.overtaken).ID() + ", which waited for " + w.node(o.repository).ID()
}

// doubtOvertakers lets a plan say "may run" of the overtakers that a package is likely to make due, and of their
// subscribers. The others stay bound to a saved plan, as they are after any package that they do not require.
func (w *Walk) doubtOvertakers(ctx context.Context) {
	isDoubted := map[int]bool{}
	for _, o := range w.listOvertakers() {
		n := o.node
		if purge := w.findPurge(n); purge >= 0 {
			n = purge
		}
		if w.foundNothingToDo(n) && w.reliesOnAbsence(ctx, n) {
			isDoubted[n] = true
			w.doubt(n, o.overtaken, "needs no change now, but may need one after "+w.node(o.overtaken).ID())
		}
	}
	if len(isDoubted) == 0 {
		return
	}
	for _, n := range w.Schedule.Manifest.Order {
		edges := w.node(n).Upstream
		at := slices.IndexFunc(edges, func(e model.Edge) bool { return e.Refresh && isDoubted[e.On] })
		if at >= 0 && w.kindOf(n) == schedule.KindResource && w.foundNothingToDo(n) {
			isDoubted[n] = true
			w.doubt(n, edges[at].On, "if "+w.node(edges[at].On).ID()+" changes")
		}
	}
}

// reliesOnAbsence reports whether a node has nothing to do because a guard stops it, or because nothing is there to remove.
func (w *Walk) reliesOnAbsence(ctx context.Context, n int) bool {
	removes := slices.ContainsFunc(w.node(n).Objects, func(c model.Claim) bool { return c.Role == model.RoleRemoves })
	if removes || w.kindOf(n) == schedule.KindPurge || isStoppedByGuard(&w.Decisions[n]) {
		return true
	}
	d, err := w.probeDeclared(ctx, n, model.Ask{ID: w.node(n).ID(), Preview: true, Early: true, SkipGuards: true})
	return err == nil && d.Action == model.ActionRemove
}

// doubt changes a planned result to "may run" after the node on.
func (w *Walk) doubt(n, on int, reason string) {
	o := &w.Decisions[n]
	makeUnsure(o)
	o.Reason = reason
	o.Pending = true
	o.IsAmended = true
	o.Causes = append(o.Causes, model.Cause{Kind: model.CauseUpstream, Object: model.Object{Kind: model.ObjectResource, Name: w.node(on).ID()}})
	if r := w.removalAt(n); r != nil { // a purge is shown with its directory
		n = r.scheduled.Dir
		if w.Decisions[n].Status != model.Stable { // which keeps its own words
			o.Pending = false
			o.Notes = append(o.Notes, "its purge may find entries after "+w.node(on).ID())
		}
		o = new(mergePurge(w.Decisions[n], o))
		o.IsAmended = true
	}
	w.opts.Engine.Watch.Finished(n, o)
}
