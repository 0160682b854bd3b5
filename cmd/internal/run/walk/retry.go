package walk

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/backup"
	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// A check of the configuration may fail only because of a file that leaves, whose removal would
// wait for that check for ever.

// retryAfterRemovals asks a check that has failed once more, without the files that wait for it. If it
// fails again, they come back.
func (t *turn) retryAfterRemovals(ctx context.Context) {
	if t.ledger == nil || t.Resource.Removal || t.result.Status != model.Failed || t.result.Ignored || t.result.Stop != nil {
		return
	}
	t.retrying.Lock()
	defer t.retrying.Unlock()
	var gone []*removal
	var names []string
	for _, scheduled := range t.ListFilesHeldBy(t.Index) {
		r := t.removalAt(scheduled.Index)
		if !t.mayObjectTo(r) || !t.mayGoEarly(r) || ctx.Err() != nil {
			continue
		}
		if paths := t.removeEarly(ctx, r); len(paths) > 0 {
			gone, names = append(gone, r), append(names, paths...)
		}
	}
	if len(gone) == 0 {
		return
	}
	first := t.result
	if !slices.ContainsFunc(gone, func(r *removal) bool { return r.early.Status != model.Changed }) {
		t.attempt(ctx)
		t.result.Attempts, t.result.Began = t.result.Attempts+first.Attempts, t.result.Began || first.Began
	}
	hasPassed := t.result.Status == model.Stable || t.result.Status == model.Changed
	if hasPassed {
		t.result.Notes = append(t.result.Notes, "it failed until settle removed "+model.ListPaths(names))
	} else {
		t.result.Notes = append(t.result.Notes, "it fails without "+model.ListPaths(names)+" too, so settle has put that back")
	}
	for _, r := range slices.Backward(gone) {
		t.concludeEarly(ctx, r, hasPassed)
	}
}

// mayObjectTo reports whether a failure is that of a check, which may object to the files of a removal: a command that
// changes nothing, a validator, or a command or service whose output names their directory.
func (t *turn) mayObjectTo(r *removal) bool {
	about := t.Resource.Spec.About()
	if about.Check || t.result.Exit != nil && !t.result.Began && prune.FindOwnPath(t.Resource) != "" {
		return true
	}
	return prune.IsReader(t.Resource) && !about.Creates && strings.Contains(t.result.Output, t.FindDirectory(r.Removal)+"/")
}

// mayGoEarly reports whether a removal that is still to come waits for nothing but its turn.
func (w *Walk) mayGoEarly(r *removal) bool {
	for _, e := range r.resource.Upstream {
		o := w.resultOf(e.On)
		if before := w.removalAt(e.On); o == nil && before != nil {
			o = before.early
		}
		if o == nil || o.Blocks() {
			return false
		}
	}
	return r.early == nil && w.resultOf(r.Index) == nil && w.findFailure(r, w.listFailures(), hasFailed) == ""
}

// removeEarly lets a removal act before its turn, if it can be taken back. It returns the paths that it has acted on.
func (t *turn) removeEarly(ctx context.Context, r *removal) (paths []string) {
	early := &turn{Walk: t.Walk, Task: t.Task, stage: model.Stage{RemembersState: true}}
	early.Resource, early.Index, early.ID, early.Stray = &r.resource, r.Index, r.resource.ID(), nil
	early.Ask = model.Ask{ID: early.ID, Acted: -1, RemembersState: true}
	t.prepare(ctx, &early.Task)
	early.checked, early.rest = t.opts.Act(ctx, early.Task)
	paths = listRemoved(&early.checked)
	if early.rest == nil || r.Of == nil && !backup.CanPutBack(paths) {
		return nil
	}
	began := model.Record{Kind: model.RecordBegan, Run: t.opts.RunID, ID: early.ID, Subscribers: r.resource.Subscribers}
	t.result.Stop = cmp.Or(t.result.Stop, t.opts.Journal.Append([]model.Record{began}, true))
	if t.result.Stop != nil {
		return nil
	}
	t.askGuards(ctx, true)
	early.attempt(ctx)
	early.result.Acted = false // concludeEarly writes its end to the journal
	r.early = &early.result
	return paths
}

// concludeEarly keeps an early removal for its turn, or takes it back.
func (t *turn) concludeEarly(ctx context.Context, r *removal, stays bool) {
	ended := model.Record{Kind: model.RecordEnded, Run: t.opts.RunID, ID: r.early.ID, End: model.EndChanged}
	if !stays {
		paths := listRemoved(r.early)
		if err := t.takeBack(ctx, r, paths); err != nil {
			t.result.Warn(model.ListPaths(paths) + " is not back: " + err.Error())
		} else {
			ended.End, r.early = model.EndNothing, new(r.wait(t.ID, "has failed"))
		}
	}
	t.result.Stop = cmp.Or(t.result.Stop, t.opts.Journal.Append([]model.Record{ended}, false))
}

// takeBack undoes an early removal. Its copies go, or each run with this failure would add them to the state.
func (w *Walk) takeBack(ctx context.Context, r *removal, paths []string) (err error) {
	if r.Of != nil {
		err = w.undoRemoval(ctx, r)
	} else {
		err = backup.PutBack(w.opts.BackupDir, paths)
	}
	if err == nil && (r.Of == nil || !model.IsPiece(r.Of.Part)) { // the copy of an edited file may be that of another edit
		backup.Drop(w.opts.BackupDir, paths)
	}
	return err
}

// reportEarly gives the early removals their results where the walk has stopped before their turns.
func (w *Walk) reportEarly() {
	for _, r := range w.removals {
		if r.early != nil && r.waits == "" {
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
