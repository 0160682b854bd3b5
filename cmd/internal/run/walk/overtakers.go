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

// A package waits for all package repositories, even those declared further down. The resources declared in between then
// run before the package: they "overtake" it. The engine retries overtakers that fail. Unchanged overtakers are rechecked
// here if the package changes, because it may install a file that they remove, or a directory that their guard tests.

// overtaker is a resource that ran before a package that is declared above it. The ints are node indexes.
type overtaker struct {
	node       int
	overtaken  int // the nearest such package that changed
	repository int // the repository that the package waited for
}

// listOvertakers returns the resources that ran before a package declared above them, if that package changed or, in a
// plan, will change. The list is in manifest order and does not depend on --parallel.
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

// findLastRepository returns the position in the run order of the last repository that package p waits for, or -1.
func (w *Walk) findLastRepository(p int) int {
	m := w.Schedule.Manifest
	last := -1
	for _, n := range packages.ListAwaited(m, p) {
		last = max(last, slices.Index(m.Order, n))
	}
	return last
}

// markUpstream returns the transitive dependencies of node n.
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

// findPurge returns the node index of the purge of directory dir, or -1.
func (w *Walk) findPurge(dir int) int {
	for _, r := range w.pruning.removals {
		if r.isPurge() && r.scheduled.Dir == dir {
			return r.scheduled.Index
		}
	}
	return -1
}

// foundNothingToDo reports whether node n is enabled and its Check found no change to make.
func (w *Walk) foundNothingToDo(n int) bool {
	o := &w.Decisions[n]
	return o.Status == model.Stable && !o.Acted && w.node(n).Off == nil && !w.isPartOfPair(n)
}

// hasBecomeDue rechecks finished resource n, and reports whether it needs a change now. A directory's purge is rechecked
// even if the directory changed, because its entries were listed when the directory was processed.
func (w *Walk) hasBecomeDue(ctx context.Context, n int) bool {
	if purge := w.findPurge(n); purge >= 0 && isAsDeclared(&w.Decisions[n]) {
		return w.isDueNow(ctx, n) || w.isDueNow(ctx, purge)
	}
	return w.foundNothingToDo(n) && w.isDueNow(ctx, n)
}

// isDueNow reports whether node n needs a change, bypassing anything that its type or its role instance's guard cached
// before the package was installed. An error counts as true, so that the second traversal reports it.
func (w *Walk) isDueNow(ctx context.Context, n int) bool {
	t := engine.Node{Resource: w.node(n), Index: n, Ask: w.askAfter(n, &w.Decisions[n])}
	t.Ask.Progress.IsRepeated = true
	w.prepare(ctx, &t)
	d, err := t.Resource.Check(ctx, t.Ask)
	if _, isUnready := errors.AsType[model.UnreadyError](err); isUnready { // for example, while its server restarts
		return false
	}
	return err != nil || d.Act && !d.Optional
}

// repeatForPackages traverses the manifest again, starting at the first resource that ran ahead of a package and now needs
// a change. Resources declared above it would have run before the package anyway.
func (w *Walk) repeatForPackages(ctx context.Context) error {
	due := slices.DeleteFunc(w.listOvertakers(), func(o overtaker) bool { return !w.hasBecomeDue(ctx, o.node) })
	if len(due) == 0 || ctx.Err() != nil {
		return nil //nolint:nilerr // the caller reports an interrupted run
	}
	if w.hasBlockingResult() || w.run.Project.Facts.FindStale(ctx) != "" {
		for _, o := range due {
			w.alertRun(w.node(o.node).ID()+" now needs a change: "+w.explainOvertaking(o),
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
	return "it was processed before " + w.node(o.overtaken).ID() + ", which waited for " + w.node(o.repository).ID()
}

// markOvertakersMayRun marks resources as "may run" in a plan if they run ahead of a package that is likely to make them need a
// change, and likewise their subscribers. A saved plan still binds the other overtakers, as after any package that they do
// not require.
func (w *Walk) markOvertakersMayRun(ctx context.Context) {
	isDoubted := map[int]bool{}
	for _, o := range w.listOvertakers() {
		n := o.node
		if purge := w.findPurge(n); purge >= 0 {
			n = purge
		}
		if w.foundNothingToDo(n) && w.reliesOnAbsence(ctx, n) {
			isDoubted[n] = true
			w.markMayRunAfter(n, o.overtaken, "needs no change now, but may need one after "+w.node(o.overtaken).ID())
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
			w.markMayRunAfter(n, edges[at].On, "if "+w.node(edges[at].On).ID()+" changes")
		}
	}
}

// reliesOnAbsence reports whether node n is unchanged only because a guard skips it, or because there is nothing to remove.
func (w *Walk) reliesOnAbsence(ctx context.Context, n int) bool {
	removes := slices.ContainsFunc(w.node(n).Objects.Claims, func(c model.Claim) bool {
		return c.Relation == model.ClaimRemoves
	})
	if removes || w.kindOf(n) == schedule.KindPurge || isStoppedByGuard(&w.Decisions[n]) {
		return true
	}
	d, err := w.probeDeclared(ctx, n, model.Ask{
		ID: w.node(n).ID(), Preview: true, SkipGuards: true,
		Planned: model.PlannedChanges{Early: true},
	})
	return err == nil && d.Action == model.ActionRemove
}

// markMayRunAfter changes the plan result of node n to "may run", with node on as the cause.
func (w *Walk) markMayRunAfter(n, on int, reason string) {
	o := &w.Decisions[n]
	markMayRun(o)
	o.Reason = reason
	o.Pending = true
	o.IsAmended = true
	o.Causes = append(o.Causes, model.Cause{Kind: model.CauseUpstream, Object: model.Object{Kind: model.ObjectResource, Name: w.node(on).ID()}})
	if r := w.removalAt(n); r != nil { // a purge is displayed with its directory
		n = r.scheduled.Dir
		if w.Decisions[n].Status != model.Stable { // a changed directory keeps its own status and reason
			o.Pending = false
			o.Note("its purge may find entries after " + w.node(on).ID())
		}
		o = new(mergePurge(w.Decisions[n], o))
		o.IsAmended = true
	}
	w.opts.Engine.Watch.Finished(n, o)
}
