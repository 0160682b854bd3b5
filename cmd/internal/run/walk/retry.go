package walk

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/backup"
	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
)

// A check of the configuration may fail only because of an entry whose purge would wait for that check for ever.
// A file that leaves another directory is not tried: nothing tells which resources are its successors.

// retryAfterPurges asks a check that has failed once more, after the purges that wait for it. If it
// fails again, their entries come back.
func (t *turn) retryAfterPurges(ctx context.Context) {
	held := t.listSuspects()
	if len(held) == 0 {
		return
	}
	defer t.waitUntilAlone()()
	var gone []*removal
	var names []string
	for _, r := range held {
		if ctx.Err() == nil && t.mayGoEarly(r) && t.mayTakeCovered(ctx, r) && t.purgeEarly(ctx, r) {
			gone, names = append(gone, r), append(names, listRemoved(r.early)...)
		}
	}
	hasPurged := func(r *removal) bool { return r.early != nil && r.early.Status == model.Changed }
	// With --parallel, another check may have had the purge done meanwhile.
	isAsked := slices.ContainsFunc(held, hasPurged) && !slices.ContainsFunc(gone, func(r *removal) bool { return !hasPurged(r) })
	if isAsked {
		first := t.result
		t.stage.Watching = nil // the first attempt may have called it
		t.attempt(ctx)
		t.result.Attempts, t.result.Began = t.result.Attempts+first.Attempts, t.result.Began || first.Began
	}
	t.concludeRetry(gone, model.ListPaths(names), isAsked)
}

// listSuspects returns the purges whose entries may be why the node has failed.
func (t *turn) listSuspects() (list []*removal) {
	if t.ledger == nil || t.Resource.Removal || t.result.Status != model.Failed || t.result.Ignored || t.result.Stop != nil {
		return nil
	}
	for _, purge := range t.ListPurgesDelayedBy(t.Index) {
		if r := t.removalAt(purge.Index); r.early == nil && t.mayObjectTo(purge) {
			list = append(list, r)
		}
	}
	return list
}

// concludeRetry keeps the early purges or takes them back, and says so.
func (t *turn) concludeRetry(gone []*removal, names string, isAsked bool) {
	hasPassed, isBack := t.result.Status == model.Stable || t.result.Status == model.Changed, true
	for _, r := range slices.Backward(gone) {
		isBack = t.concludeEarly(r, hasPassed) && isBack
	}
	switch {
	case len(gone) == 0:
	case hasPassed:
		t.result.Notes = append(t.result.Notes, "it failed until settle removed "+names)
	case isAsked && isBack && t.result.Status == model.Failed:
		t.result.Notes = append(t.result.Notes, "it fails without "+names+" too, so settle has put that back")
	}
}

// waitUntilAlone waits for the other nodes that check or act, and lets no further one begin until the result is called.
func (w *Walk) waitUntilAlone() (end func()) {
	w.working.RUnlock()
	w.working.Lock()
	return func() {
		w.working.Unlock()
		w.working.RLock()
	}
}

// mayObjectTo reports whether a failure is that of a check, which may object to the entries of a purge: a command that
// changes nothing, a validator, or a service whose output names the directory. Another command may do harm when it runs twice.
func (t *turn) mayObjectTo(purge *schedule.Removal) bool {
	if t.Resource.Spec.About().Check || t.result.Exit != nil && !t.result.Began && prune.FindOwnPath(t.Resource) != "" {
		return true
	}
	dir := prune.FindOwnPath(&t.Manifest.Resources[purge.Dir])
	return t.Resource.Type != prune.CommandType && prune.IsReader(t.Resource) && strings.Contains(t.result.Output, dir+"/")
}

// mayGoEarly reports whether a purge that is still to come waits for nothing but its turn, and for this check.
func (t *turn) mayGoEarly(r *removal) bool {
	if slices.ContainsFunc(r.resource.Upstream, func(e model.Edge) bool { return !t.hasEndedWell(e.On) }) {
		return false
	}
	isMissing := func(n int) bool {
		if n == t.Index || t.resultOf(n) != nil {
			return false
		}
		successor := &t.Manifest.Resources[n]
		_, err := os.Lstat(prune.FindOwnPath(successor)) // it may have succeeded at another path
		return err != nil || !t.Records.HasSucceeded(successor)
	}
	lacksSuccessor := func(r *schedule.Removal) bool { return slices.ContainsFunc(r.Successors, isMissing) }
	return r.early == nil && t.opts.Supervisor.Hold(&r.resource) == "" && t.resultOf(r.Index) == nil && !lacksSuccessor(r.Removal) && !slices.ContainsFunc(r.Covered, lacksSuccessor) &&
		t.findFailure(r, t.listFailures(), hasFailed) == ""
}

// mayTakeCovered reports whether a purge may take the departing files in its directory before their own removals.
func (t *turn) mayTakeCovered(ctx context.Context, purge *removal) bool {
	isAwaited := func(on *schedule.Removal) bool {
		return !t.hasEndedWell(on.Index) && !slices.Contains(purge.Covered, on)
	}
	return !slices.ContainsFunc(purge.Covered, func(r *schedule.Removal) bool {
		return t.resultOf(r.Index) == nil && (slices.ContainsFunc(r.Before, isAwaited) || t.removalAt(r.Index).predict(ctx, t.Ask).LacksBackup)
	})
}

func (w *Walk) hasEndedWell(n int) bool {
	o := w.resultOf(n)
	return o != nil && !o.Blocks()
}

// purgeEarly lets a purge act before its turn if it can be taken back, and reports whether it has.
func (t *turn) purgeEarly(ctx context.Context, r *removal) bool {
	early := &turn{Walk: t.Walk, Task: t.Task, stage: model.Stage{RemembersState: true}}
	early.Resource, early.Index, early.ID, early.Stray = &r.resource, r.Index, r.resource.ID(), nil
	early.Ask = model.Ask{ID: early.ID, IsAside: true, RemembersState: true}
	t.prepare(ctx, &early.Task)
	early.checked, early.rest = t.opts.Act(ctx, early.Task)
	if early.rest == nil || !backup.CanPutBack(t.opts.BackupDir, listRemoved(&early.checked)) {
		return false
	}
	began := model.Record{Kind: model.RecordBegan, Run: t.opts.RunID, ID: early.ID, Subscribers: r.resource.Subscribers}
	t.result.Stop = cmp.Or(t.result.Stop, t.opts.Journal.Append([]model.Record{began}, true))
	if t.result.Stop != nil {
		return false
	}
	early.superviseChange(ctx)
	t.askGuards(ctx, true)
	early.attempt(ctx)
	early.result.Acted = false // concludeEarly writes its end to the journal
	r.early = &early.result
	return true
}

// concludeEarly keeps an early purge for its turn, or takes it back. It reports whether the files are back.
func (t *turn) concludeEarly(r *removal, stays bool) (isBack bool) {
	ended := model.Record{Kind: model.RecordEnded, Run: t.opts.RunID, ID: r.early.ID, End: model.EndChanged}
	if !stays {
		paths := listRemoved(r.early)
		taken, err := backup.PutBack(t.opts.BackupDir, paths)
		switch {
		case err != nil:
			t.result.Warn(model.ListPaths(paths) + " is not back: " + err.Error())
		case len(taken) > 0:
			t.result.Warn("something has created " + model.ListPaths(taken) + " again while it was purged for a second attempt; the former one is in the backup")
		default:
			backup.Drop(t.opts.BackupDir, paths) // or each run with this failure would add them to the state
			isBack = true
		}
		if err == nil {
			ended.End, r.early = model.EndNothing, new(r.wait(t.ID, "has failed"))
		}
	}
	t.result.Stop = cmp.Or(t.result.Stop, t.opts.Journal.Append([]model.Record{ended}, false))
	return isBack
}

// reportEarly gives the early purges their results where the walk has stopped before their turns.
func (w *Walk) reportEarly() {
	for _, r := range w.removals {
		if r.early != nil && r.waits == "" && w.resultOf(r.Index) == nil {
			w.Decisions[r.Index] = *r.early
		}
	}
}

// listRemoved returns the paths that a purge names in its result.
func listRemoved(o *model.Result) (paths []string) {
	for _, c := range o.Causes {
		if c.Kind == model.CauseUnwanted {
			paths = append(paths, c.Object.Name)
		}
	}
	return slices.Compact(paths)
}
