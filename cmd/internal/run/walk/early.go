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
// So the purge acts before its turn, and the check is asked again. A file that leaves another directory is not tried:
// nothing tells which resources are its successors.

// retryAfterPurges asks a check that has failed once more, after the purges that wait for it. If it
// fails again, their entries come back.
func (t *turn) retryAfterPurges(ctx context.Context) {
	suspects := t.listSuspects()
	if len(suspects) == 0 {
		return
	}
	end := t.walk.waitUntilAlone()
	defer end()
	var tried []*removal
	var names []string
	for _, purge := range suspects {
		if t.purgeEarly(ctx, purge) {
			tried = append(tried, purge)
			names = append(names, listRemoved(purge.early)...)
		}
	}
	// With --parallel, another check may have had the purge done meanwhile.
	isAsked := slices.ContainsFunc(suspects, hasPurgedEarly) && all(tried, hasPurgedEarly)
	if isAsked {
		t.attemptAgain(ctx)
	}
	t.concludeRetry(tried, model.ListPaths(names), isAsked)
}

func hasPurgedEarly(purge *removal) bool {
	return purge.early != nil && purge.early.Status == model.Changed
}

// all reports whether a test is true for every item of a list.
func all[T any](list []T, test func(T) bool) bool {
	return !slices.ContainsFunc(list, func(item T) bool { return !test(item) })
}

func (t *turn) attemptAgain(ctx context.Context) {
	first := t.result
	t.stage.Watching = nil // the first attempt may have called it
	t.attempt(ctx)
	t.result.Attempts += first.Attempts
	t.result.Began = t.result.Began || first.Began
}

// listSuspects returns the purges whose entries may be why the node has failed.
func (t *turn) listSuspects() (list []*removal) {
	w := t.walk
	if w.ledger == nil || t.task.Resource.Removal { // a run without a state has no backup
		return nil
	}
	if !hasFailed(&t.result) || t.result.Ignored || t.result.Stop != nil {
		return nil
	}
	for _, scheduled := range w.Schedule.ListPurgesDelayedBy(t.task.Index) {
		if purge := w.removalAt(scheduled.Index); purge.early == nil && t.mayObjectTo(purge) {
			list = append(list, purge)
		}
	}
	return list
}

// mayObjectTo reports whether a failure is that of a check, which may object to the entries of a purge.
func (t *turn) mayObjectTo(purge *removal) bool {
	r := t.task.Resource
	switch {
	case r.Spec.About().Check: // a command that changes nothing
		return true
	case t.result.Exit != nil && !t.result.Began && prune.FindOwnPath(r) != "": // the validator of a file
		return true
	case r.Type == prune.CommandType: // it may do harm when it runs twice
		return false
	}
	// Only the output of a service tells whether its configuration is why it has failed.
	dir := prune.FindOwnPath(t.walk.node(purge.scheduled.Dir))
	return prune.IsReader(r) && strings.Contains(t.result.Output, dir+"/")
}

// mayGoEarly reports whether a purge that is still to come waits for nothing but its turn, and for this check.
func (t *turn) mayGoEarly(purge *removal) bool {
	w := t.walk
	switch {
	case !all(purge.resource.Upstream, func(e model.Edge) bool { return w.hasEndedWell(e.On) }):
		return false
	case purge.early != nil:
		return false
	case w.opts.Supervisor.Hold(&purge.resource) != "":
		return false
	case purge.result() != nil:
		return false
	case !t.hasSuccessors(purge.scheduled) || !all(purge.scheduled.Covered, t.hasSuccessors):
		return false
	}
	return !w.isDelayed(purge)
}

// hasSuccessors reports whether each resource that may take over from a removal has had its turn, or has its path
// from an earlier apply.
func (t *turn) hasSuccessors(r *schedule.Removal) bool {
	w := t.walk
	return all(r.Successors, func(n int) bool {
		if n == t.task.Index || w.resultOf(n) != nil {
			return true
		}
		_, err := os.Lstat(prune.FindOwnPath(w.node(n))) // it may have succeeded at another path
		return err == nil && w.records.HasSucceeded(w.node(n))
	})
}

// mayTakeCovered reports whether a purge may take the departing files in its directory before their own removals.
func (t *turn) mayTakeCovered(ctx context.Context, purge *removal) bool {
	w := t.walk
	covered := purge.scheduled.Covered
	isOutOfTheWay := func(before *schedule.Removal) bool {
		return w.hasEndedWell(before.Index) || slices.Contains(covered, before)
	}
	for _, r := range covered {
		if w.resultOf(r.Index) != nil {
			continue
		}
		if !all(r.Before, isOutOfTheWay) {
			return false
		}
		if w.removalAt(r.Index).predict(ctx, t.task.Ask).LacksBackup {
			return false
		}
	}
	return true
}

// purgeEarly lets a purge act before its turn if it can be taken back, and reports whether it has.
func (t *turn) purgeEarly(ctx context.Context, purge *removal) bool {
	w := t.walk
	if ctx.Err() != nil || !t.mayGoEarly(purge) {
		return false
	}
	if !t.mayTakeCovered(ctx, purge) {
		return false
	}
	early := t.checkEarly(ctx, purge)
	if early.rest == nil || !backup.CanPutBack(w.opts.BackupDir, listRemoved(&early.checked)) {
		return false
	}
	t.record(model.Record{Kind: model.RecordBegan, ID: early.task.ID, Subscribers: purge.resource.Subscribers}, true)
	if t.result.Stop != nil {
		return false
	}
	early.superviseChange(ctx)
	w.askGuards(ctx, true)
	early.attempt(ctx)
	early.result.Acted = false // concludeEarly writes its end to the journal
	purge.early = &early.result
	return true
}

// checkEarly returns the turn of a purge within this one, after its check.
func (t *turn) checkEarly(ctx context.Context, purge *removal) *turn {
	task := t.task // only the engine can make a task
	task.Resource = &purge.resource
	task.Index = purge.scheduled.Index
	task.ID = purge.resource.ID()
	task.Stray = nil
	task.Ask = model.Ask{ID: task.ID, IsAside: true, RemembersState: true}
	t.walk.prepare(ctx, &task)
	checked, rest := t.walk.opts.Engine.Act(ctx, task)
	return &turn{walk: t.walk, task: task, checked: checked, rest: rest, stage: model.Stage{RemembersState: true}}
}

// record writes the begin or the end of an early purge, of which the engine does not know. An error stops the walk.
func (t *turn) record(record model.Record, durable bool) {
	record.Run = t.walk.run.Report().Run
	err := t.walk.opts.Engine.Journal.Append([]model.Record{record}, durable)
	t.result.Stop = cmp.Or(t.result.Stop, err)
}

// concludeRetry keeps the early purges or takes them back, and says so.
func (t *turn) concludeRetry(tried []*removal, names string, isAsked bool) {
	if len(tried) == 0 {
		return
	}
	hasPassed := hasSucceeded(&t.result)
	areBack := true
	for _, purge := range slices.Backward(tried) {
		if !t.concludeEarly(purge, hasPassed) {
			areBack = false
		}
	}
	switch {
	case hasPassed:
		t.note("it failed until settle removed " + names)
	case isAsked && areBack && hasFailed(&t.result):
		t.note("it fails without " + names + " too, so settle has put that back")
	}
}

// concludeEarly keeps an early purge for its turn, or takes it back. It reports whether the files are back.
func (t *turn) concludeEarly(purge *removal, isKept bool) (isBack bool) {
	ended := model.Record{Kind: model.RecordEnded, ID: purge.early.ID, End: model.EndChanged}
	if isKept {
		t.record(ended, false)
		return false
	}
	dir, paths := t.walk.opts.BackupDir, listRemoved(purge.early)
	taken, err := backup.PutBack(dir, paths)
	switch {
	case err != nil:
		t.result.Warn(model.ListPaths(paths) + " is not back: " + err.Error())
		t.record(ended, false)
		return false
	case len(taken) > 0:
		t.result.Warn("something has created " + model.ListPaths(taken) +
			" again while it was purged for a second attempt; the former one is in the backup")
	default:
		backup.Drop(dir, paths) // or each run with this failure would add them to the state
	}
	purge.early = new(purge.wait(waitFor(failedResource, t.task.ID, "has failed")))
	ended.End = model.EndNothing
	t.record(ended, false)
	return len(taken) == 0
}

// reportEarlyPurges gives the early purges their results where the walk has stopped before their turns.
func (w *Walk) reportEarlyPurges() {
	for _, r := range w.removals {
		if r.early != nil && !r.waiting.IsSet() && r.result() == nil {
			w.Decisions[r.scheduled.Index] = *r.early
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
