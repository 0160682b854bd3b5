package walk

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
)

// No claim tells what the program of a type reads, so a later resource may undo its work unseen.
// After its last change, an apply therefore takes a second look at these resources.

// looks tells which resources have seen the machine as the walk leaves it.
type looks struct {
	changes atomic.Int64 // how many nodes have acted
	seen    []int64      // by node: how many of them it has seen
}

// countChange is called after a node has acted. A program checks its own change.
func (t *turn) countChange() {
	if t.result.Status != model.Stable {
		t.changes.Add(1)
		t.seen[t.Index]++
	}
}

// recallObjects checks the programs of earlier passes whose type has a leftover. The manifest was loaded
// again since then, and the type has to know which objects are declared before it removes one.
func (w *Walk) recallObjects(ctx context.Context) {
	if !w.IsLast || len(w.Input.Done) == 0 || w.opts.SkipGuards {
		return
	}
	isLeft := map[string]bool{}
	for _, l := range w.Records.Leftovers {
		isLeft[l.Kind] = true
	}
	for n := range w.Input.Selected.Resources {
		r := &w.Manifest.Resources[n]
		o, isEarlier := w.Input.Done[r.ID()]
		if ctx.Err() == nil && isEarlier && !o.Blocks() && isLeft[program.KindOf(r.Type)] && schedule.RunsProgram(r) {
			_, _ = r.Spec.Check(ctx, w.newTask(ctx, n, &o).Ask) // the second look reports a difference
		}
	}
}

// lookAgain checks the resources with a program after which something has acted.
func (w *Walk) lookAgain(ctx context.Context) {
	if w.Input.IsPlan || !w.IsLast {
		return
	}
	hasActedEarlier := false
	for _, o := range w.Input.Done {
		hasActedEarlier = hasActedEarlier || o.Acted
	}
	for n := range w.Input.Selected.Resources {
		r, o := &w.Manifest.Resources[n], &w.Decisions[n]
		_, isEarlier := w.Input.Done[o.ID]
		isStale := w.seen[n] < w.changes.Load() || isEarlier && hasActedEarlier
		isRight := (o.Status == model.Stable || o.Status == model.Changed) && !model.HasCause(o.Causes, model.CauseGuard)
		if ctx.Err() == nil && isStale && isRight && schedule.RunsProgram(r) && w.lookAt(ctx, n) {
			w.opts.Watch.Finished(n, o)
		}
	}
}

// lookAt checks one resource again, and reports whether that has changed its result.
func (w *Walk) lookAt(ctx context.Context, n int) bool {
	o := &w.Decisions[n]
	t := w.newTask(ctx, n, o)
	t.Ask.IsSecondLook = true
	d, err := t.Resource.Spec.Check(ctx, t.Ask)
	finding := d.Reason
	if err != nil {
		finding = err.Error()
	}
	_, isUnready := errors.AsType[model.UnreadyError](err)
	switch {
	case ctx.Err() != nil:
		return false
	case err == nil && !d.Act:
		added := slices.DeleteFunc(d.Notes, func(note string) bool { return slices.Contains(o.Notes, note) })
		o.Notes = append(o.Notes, added...)
		return len(added) > 0
	case isUnready: // as while its server restarts
		o.Notes = append(o.Notes, "it could not be checked at the end of the run: "+finding)
	case !model.FailsOnSecondLook.In(w.Records.Options.Whole.Edition):
		o.Notes = append(o.Notes, "at the end of the run it is no longer as declared: "+finding)
	default:
		o.Status, o.Ignored = model.Failed, w.Manifest.Resources[n].IgnoreFailure
		o.Reason, o.Causes = "at the end of the run it is no longer as declared: "+finding, nil
	}
	return true
}
