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

// noteCheck is called before a node is checked.
func (l *looks) noteCheck(n int) { l.seen[n] = l.changes.Load() }

// noteResult is called after a node has acted. A program checks its own change.
func (l *looks) noteResult(n int, o *model.Result) {
	if o.Status != model.Stable {
		l.changes.Add(1)
		l.seen[n]++
	}
}

// hasMissedChange reports whether another node has acted since the check of a node.
func (l *looks) hasMissedChange(n int) bool { return l.seen[n] < l.changes.Load() }

// recallObjects checks the programs of earlier passes whose type has a leftover. The manifest was loaded
// again since then, and the type has to know which objects are declared before it removes one.
func (w *Walk) recallObjects(ctx context.Context) {
	earlier := w.Schedule.Input.Done
	if !w.Schedule.IsLast || len(earlier) == 0 || w.opts.Engine.SkipGuards {
		return
	}
	isLeft := map[string]bool{}
	for _, l := range w.records.Leftovers {
		isLeft[l.Kind] = true
	}
	for n := range w.declared {
		r := w.node(n)
		o, isEarlier := earlier[r.ID()]
		if ctx.Err() != nil || !isEarlier || o.Blocks() {
			continue
		}
		if isLeft[program.KindOf(r.Type)] && schedule.RunsProgram(r) {
			_, _ = w.probeDeclared(ctx, n, w.askAfter(n, &o)) // the second look reports a difference
		}
	}
}

// lookAgain checks the resources with a program after which something has acted.
func (w *Walk) lookAgain(ctx context.Context) {
	if w.isPlan || !w.Schedule.IsLast {
		return
	}
	earlier := w.Schedule.Input.Done
	hasActedEarlier := false
	for _, o := range earlier {
		hasActedEarlier = hasActedEarlier || o.Acted
	}
	isLookedAt := func(n int) bool {
		_, isEarlier := earlier[w.Decisions[n].ID]
		isStale := w.looks.hasMissedChange(n) || (isEarlier && hasActedEarlier)
		return ctx.Err() == nil && isStale && w.hasProgramSucceeded(n)
	}
	w.beginBatches(ctx, true, isLookedAt)
	defer w.batches.end()
	for n := range w.declared {
		if isLookedAt(n) && w.lookAt(ctx, n) {
			w.opts.Engine.Watch.Finished(n, &w.Decisions[n])
		}
	}
}

// hasProgramSucceeded reports whether a resource has a program that has found or left its object as declared.
func (w *Walk) hasProgramSucceeded(n int) bool {
	o := &w.Decisions[n]
	return hasSucceeded(o) && !isStoppedByGuard(o) && schedule.RunsProgram(w.node(n))
}

// lookAt checks one resource again, and reports whether that has changed its result.
func (w *Walk) lookAt(ctx context.Context, n int) bool {
	const differs = "at the end of the run it is no longer as declared: "
	o := &w.Decisions[n]
	ask := w.askAfter(n, o)
	ask.IsSecondLook = true
	ask.Batched = w.batches.take(ctx, w.node(n).Type, n)
	d, err := w.probeDeclared(ctx, n, ask)
	finding := d.Reason
	if err != nil {
		finding = err.Error()
	}
	_, isUnready := errors.AsType[model.UnreadyError](err)
	switch {
	case ctx.Err() != nil:
		return false
	case err == nil && !d.Act:
		// A note that get first prints at the second look is shown too.
		added := slices.DeleteFunc(d.Notes, func(note string) bool { return slices.Contains(o.Notes, note) })
		o.Notes = append(o.Notes, added...)
		return len(added) > 0
	case isUnready: // as while its server restarts
		o.Notes = append(o.Notes, "it could not be checked at the end of the run: "+finding)
	case !model.FailsOnSecondLook.In(w.whole.Edition):
		o.Notes = append(o.Notes, differs+finding)
	default:
		o.Status = model.Failed
		o.Ignored = w.node(n).IgnoreFailure
		o.Reason = differs + finding
		o.Causes = nil
	}
	return true
}
