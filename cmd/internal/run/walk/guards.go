package walk

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// A guard may read what a later removal takes away, such as the files from which its command builds a list.
// So the walk asks the guards before and after its removals, and goes through the manifest again if an answer has changed.

// answers holds what the guards of ended resources have said around the removals. Numbers are indexes of nodes.
type answers struct {
	asking     sync.Mutex
	isRemoving bool         // the last node to act was a removal
	watched    []int        // were stopped by their guards before the present removals
	due        map[int]bool // a removal has made them due
}

// askGuards is called before a node acts, and after the last one. It asks where removals begin or end.
func (w *Walk) askGuards(ctx context.Context, isRemoval bool) {
	w.asking.Lock()
	defer w.asking.Unlock()
	if w.isRemoving == isRemoval {
		return
	}
	w.isRemoving = isRemoval
	if !isRemoval {
		for _, n := range w.watched {
			w.due[n] = w.due[n] || w.checkAgain(ctx, n).Act
		}
		return
	}
	w.watched = nil
	for n := range w.Input.Selected.Resources {
		if w.mayBecomeDue(n) && model.HasCause(w.checkAgain(ctx, n).Causes, model.CauseGuard) {
			w.watched = append(w.watched, n)
		}
	}
}

// mayBecomeDue reports whether a resource has ended as its guards have decided: it was stopped, or is a command that they let run.
func (w *Walk) mayBecomeDue(n int) bool {
	r, o := &w.Manifest.Resources[n], w.resultOf(n)
	if o == nil || len(o.Guards) == 0 || o.Blocks() || o.Ignored || schedule.Purges(r) {
		return false
	}
	return model.HasCause(o.Causes, model.CauseGuard) || len(r.Objects) == 0
}

// checkAgain returns the decision of a resource that has ended. After an error it is neither stopped nor due.
func (w *Walk) checkAgain(ctx context.Context, n int) model.Decision {
	d, err := w.Manifest.Resources[n].Spec.Check(ctx, w.newTask(ctx, n, w.resultOf(n)).Ask)
	if err != nil {
		return model.Decision{}
	}
	return d
}

// newTask returns the task for another check of a resource that has ended with a result.
func (w *Walk) newTask(ctx context.Context, n int, o *model.Result) engine.Task {
	r := &w.Manifest.Resources[n]
	t := engine.Task{Resource: r, Index: n, Ask: model.Ask{ID: o.ID, IsAside: true, LastState: cmp.Or(o.LastState, w.opts.Memory.LastStateOf(r))}}
	w.prepare(ctx, &t)
	return t
}

// walkAgain goes through the manifest once more, if a removal has made a resource due. A part of the manifest would
// not do: a later resource may have to mend the result of that resource.
func (w *Walk) walkAgain(ctx context.Context) error {
	if len(w.removals) == 0 || w.hasStopped(ctx) {
		return nil
	}
	if w.Input.IsPlan {
		w.announceGuards()
		return nil
	}
	w.askGuards(ctx, false)
	due := w.listIDs(func(n int) bool { return w.due[n] })
	if len(due) == 0 {
		return nil
	}
	if slices.ContainsFunc(w.results, (*model.Result).Blocks) {
		w.noteRun("a removal has made "+model.ListPaths(due)+" due, which the next apply runs", "")
		return nil
	}
	if w.opts.HasSavedPlan {
		w.noteRun("a removal has made "+model.ListPaths(due)+" due, which the plan did not show", "apply once more")
		return nil
	}
	if fact := w.opts.Facts.FindUnsteady(ctx); fact != "" { // the manifest was loaded with its former value
		w.noteRun("a removal has made "+model.ListPaths(due)+" due, and "+fact+" has to be read again for that", "apply once more")
		return nil
	}
	return w.repeat(ctx)
}

// repeat walks the declared resources and the purges a second time. What has left the manifest is dealt with.
func (w *Walk) repeat(ctx context.Context) error {
	done := w.listEnded()
	for n := range w.Manifest.Resources {
		r := w.removalAt(n)
		if r == nil || r.Of == nil {
			delete(done, w.Manifest.Resources[n].ID())
		}
		if r != nil {
			r.early = nil
		}
	}
	shown, opts := w.follow(ctx, w.opts.Watch), w.opts.Options
	isReplaced := map[int]bool{}
	finish := func(n int, o *model.Result) {
		isReplaced[n] = w.replaceResult(n, o)
		if r := w.removalAt(n); isReplaced[n] || r != nil && isReplaced[r.Dir] { // a directory is shown with its purge
			shown.Finished(n, &w.Decisions[n])
		}
	}
	opts.Jobs, opts.Watch = 1, engine.Watch{Output: shown.Output, Finished: finish}
	opts.Act = func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		t.Ask.IsRepeated = true
		if w.hasRunOnce(&t) {
			return model.Result{ID: t.ID, Status: model.Stable}, nil
		}
		o, rest := w.act(ctx, t)
		if rest != nil {
			shown.Started(t.Index)
		}
		return o, rest
	}
	results, err := engine.Run(ctx, &model.Plan{Manifest: w.Manifest, Whole: w.Records.Options.Whole, Memory: w.opts.Replay(), Run: w.opts.RunID, Done: done}, opts)
	for n := range results {
		if results[n].Status == model.NotReached && !w.Decisions[n].Acted {
			finish(n, &results[n])
		}
	}
	return err
}

// hasRunOnce reports whether the second walk skips a command: it has run in the first walk, has no guard, and gets no
// new refresh. Such a command may do harm when it runs twice, as a deployment does that keeps the former release.
func (w *Walk) hasRunOnce(t *engine.Task) bool {
	first, about := &w.Decisions[t.Index], t.Resource.Spec.About()
	switch {
	case !first.Acted, !about.Unconditional:
		return false
	case about.Guarded: // by its instance
		return false
	case about.Check: // it changes nothing, and has to judge what the second walk has changed
		return false
	case first.Status == model.Failed: // the failure is ignored, and what is owed is the refresh of the first walk
		return len(t.Ask.RefreshedBy) == 0
	}
	return t.Ask.Refresh != model.Yes
}

// hasStopped reports whether the walk was ended by a signal, an error or fail_fast.
func (w *Walk) hasStopped(ctx context.Context) bool {
	return ctx.Err() != nil || slices.ContainsFunc(w.results, func(o *model.Result) bool {
		return o == nil || w.opts.FailFast && o.Status == model.Failed && !o.Ignored
	})
}

// replaceResult replaces the result of a node that has acted or has not succeeded in the second walk, and reports whether it has.
func (w *Walk) replaceResult(n int, o *model.Result) bool {
	first, merged := w.Decisions[n], *o
	if !o.Acted && o.Status == model.Stable || o.Status == model.Skipped && first.Acted {
		return false
	}
	merged.Attempts, merged.Duration = first.Attempts+o.Attempts, first.Duration+o.Duration
	merged.Diff, merged.Output = first.Diff+o.Diff, first.Output+o.Output
	if w.Nodes[n].Kind == schedule.KindPurge {
		merged.Causes = slices.Concat(first.Causes, o.Causes)
	}
	if merged.Status == model.Stable && first.Status == model.Changed {
		merged.Status = first.Status
	}
	if w.due[n] {
		merged.Notes = append(merged.Notes, "a removal has changed the answer of its guard")
	}
	w.Decisions[n] = merged
	return true
}

// announceGuards tells a plan which guards the apply asks again.
func (w *Walk) announceGuards() {
	precedes, isRemoving := map[int]bool{}, false
	for _, n := range slices.Backward(w.Manifest.Order) {
		isRemoving = isRemoving || w.Manifest.Resources[n].Removal && w.resultOf(n).Pending
		precedes[n] = isRemoving
	}
	if ids := w.listIDs(func(n int) bool { return precedes[n] && w.mayBecomeDue(n) }); len(ids) > 0 {
		w.noteRun("after its removals, the apply asks the guards of "+model.ListPaths(ids)+" again", "if one is due then, it goes through the manifest once more")
	}
}

// listIDs returns the ids of the chosen resources.
func (w *Walk) listIDs(isChosen func(n int) bool) (ids []string) {
	for n := range w.Input.Selected.Resources {
		if isChosen(n) {
			ids = append(ids, w.Nodes[n].String())
		}
	}
	return ids
}

func (w *Walk) noteRun(message, suggestion string) {
	w.Notes = append(w.Notes, model.Problem{Advice: model.Advice{Message: message, Suggestion: suggestion}, Note: true})
}
