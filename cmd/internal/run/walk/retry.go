package walk

import (
	"cmp"
	"context"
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
	if t.ledger == nil || t.Resource.Removal || t.result.Status != model.Failed || t.result.Ignored || t.result.Stop != nil {
		return
	}
	held := slices.DeleteFunc(t.ListPurgesHeldBy(t.Index), func(r *schedule.Removal) bool { return !t.mayObjectTo(r) })
	if len(held) == 0 {
		return
	}
	defer t.waitUntilAlone()()
	var gone []*removal
	var names []string
	for _, purge := range held {
		if !t.mayGoEarly(t.removalAt(purge.Index)) {
			continue
		}
		for _, scheduled := range append(slices.Clip(purge.Covered), purge) {
			r := t.removalAt(scheduled.Index)
			if r.early != nil || t.resultOf(r.Index) != nil {
				continue
			}
			if ctx.Err() != nil || !t.mayGoEarly(r) || !t.removeEarly(ctx, r) {
				break // the purge would take the file that has to wait
			}
			if r.early != nil {
				gone, names = append(gone, r), append(names, listRemoved(r.early)...)
			}
		}
	}
	first := t.result
	isAsked := len(gone) > 0 && !slices.ContainsFunc(gone, func(r *removal) bool { return r.early.Status != model.Changed })
	if isAsked {
		t.stage.Watching = nil // the first attempt may have called it
		t.attempt(ctx)
		t.result.Attempts, t.result.Began = t.result.Attempts+first.Attempts, t.result.Began || first.Began
	}
	hasPassed, isBack := t.result.Status == model.Stable || t.result.Status == model.Changed, true
	for _, r := range slices.Backward(gone) {
		isBack = t.concludeEarly(ctx, r, hasPassed) && isBack
	}
	if hasPassed {
		t.result.Notes = append(t.result.Notes, "it failed until settle removed "+model.ListPaths(names))
	} else if isAsked && isBack && t.result.Status == model.Failed {
		t.result.Notes = append(t.result.Notes, "it fails without "+model.ListPaths(names)+" too, so settle has put that back")
	}
}

// waitUntilAlone waits for the other nodes that check or act, and lets no further one begin until the result is called.
func (t *turn) waitUntilAlone() (end func()) {
	t.working.RUnlock()
	t.working.Lock()
	return func() {
		t.working.Unlock()
		t.working.RLock()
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

// mayGoEarly reports whether a removal that is still to come waits for nothing but its turn, and for this check.
func (t *turn) mayGoEarly(r *removal) bool {
	for _, e := range r.resource.Upstream {
		o := t.resultOf(e.On)
		if before := t.removalAt(e.On); o == nil && before != nil {
			o = before.early
		}
		if o == nil || o.Blocks() {
			return false
		}
	}
	waitsForCheck := t.ListDownstream(func(n int) bool { return n == t.Index })
	isMissing := func(n int) bool {
		return t.resultOf(n) == nil && !waitsForCheck[n] && !t.HasSucceeded(&t.Manifest.Resources[n])
	}
	return r.early == nil && t.resultOf(r.Index) == nil && !slices.ContainsFunc(r.Successors, isMissing) &&
		t.findFailure(r, t.listFailures(), hasFailed) == ""
}

// removeEarly lets a removal act before its turn, if it has work. It reports false for work that cannot be taken back.
func (t *turn) removeEarly(ctx context.Context, r *removal) bool {
	early := &turn{Walk: t.Walk, Task: t.Task, stage: model.Stage{RemembersState: true}}
	early.Resource, early.Index, early.ID, early.Stray = &r.resource, r.Index, r.resource.ID(), nil
	early.Ask = model.Ask{ID: early.ID, Acted: -1, RemembersState: true}
	t.prepare(ctx, &early.Task)
	early.checked, early.rest = t.opts.Act(ctx, early.Task)
	isEdit := r.Of != nil && model.IsPiece(r.Of.Part)
	if early.rest == nil {
		return true
	}
	if isEdit || r.lacksBackup || !backup.CanPutBack(listRemoved(&early.checked)) {
		return false
	}
	began := model.Record{Kind: model.RecordBegan, Run: t.opts.RunID, ID: early.ID, Subscribers: r.resource.Subscribers}
	t.result.Stop = cmp.Or(t.result.Stop, t.opts.Journal.Append([]model.Record{began}, true))
	if t.result.Stop != nil {
		return false
	}
	t.askGuards(ctx, true)
	early.attempt(ctx)
	early.result.Acted = false // concludeEarly writes its end to the journal
	r.early = &early.result
	return true
}

// concludeEarly keeps an early removal for its turn, or takes it back. It reports whether the files are back.
func (t *turn) concludeEarly(ctx context.Context, r *removal, stays bool) (isBack bool) {
	ended := model.Record{Kind: model.RecordEnded, Run: t.opts.RunID, ID: r.early.ID, End: model.EndChanged}
	if !stays {
		paths := listRemoved(r.early)
		if err := t.takeBack(ctx, r, paths); err != nil {
			t.result.Warn(model.ListPaths(paths) + " is not back: " + err.Error())
		} else {
			ended.End, r.early, isBack = model.EndNothing, new(r.wait(t.ID, "has failed")), true
		}
	}
	t.result.Stop = cmp.Or(t.result.Stop, t.opts.Journal.Append([]model.Record{ended}, false))
	return isBack
}

// takeBack undoes an early removal. Its copies go, or each run with this failure would add them to the state.
func (w *Walk) takeBack(ctx context.Context, r *removal, paths []string) (err error) {
	if r.Of != nil {
		err = w.undoRemoval(ctx, r)
	} else {
		err = backup.PutBack(w.opts.BackupDir, paths)
	}
	if err == nil {
		backup.Drop(w.opts.BackupDir, paths)
	}
	return err
}

// reportEarly gives the early removals their results where the walk has stopped before their turns.
func (w *Walk) reportEarly() {
	for _, r := range w.removals {
		if r.early != nil && r.waits == "" && w.resultOf(r.Index) == nil {
			w.Decisions[r.Index] = *r.early
		}
	}
}

// listRemoved returns the paths that a removal or a purge names in its result.
func listRemoved(o *model.Result) (paths []string) {
	for _, c := range o.Causes {
		if c.Kind == model.CauseUnwanted || c.Kind == model.CauseRemoved {
			paths = append(paths, c.Object.Name)
		}
	}
	return slices.Compact(paths)
}
