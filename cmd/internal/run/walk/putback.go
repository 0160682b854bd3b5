package walk

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/backup"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// An orphan is removed before a declared resource that needs its path, uid or gid. If that resource then fails, the machine
// would have neither, so the orphan is restored.

// putBack restores the objects that were removed to make room for node n, if its result o shows that it failed.
func (w *Walk) putBack(ctx context.Context, n int, o *model.Result) {
	if o.Status == model.Changed || w.pruning.pruneNow && leavesPlaceEmpty(o) {
		w.putBackNeeded(ctx, n, o)
	}
	if len(w.pruning.removals) == 0 || w.pruning.pruneNow || !leavesPlaceEmpty(o) {
		return
	}
	w.pruning.crossNode.Lock()
	defer w.pruning.crossNode.Unlock()
	defer w.run.Project.InputFiles.Pause()()
	var back []string
	for _, earlier := range slices.Backward(w.Schedule.Manifest.Order) {
		r := w.removalAt(earlier)
		if r == nil || !r.wasRemovedInVain(n) {
			continue
		}
		if err := r.restore(ctx); err != nil {
			o.Warn(r.orphan.String() + " was removed to make room, and is not back: " + err.Error())
			continue
		}
		r.waiting = waitFor(failedResource, o.ID, "has failed")
		back = append(back, r.orphan.String())
	}
	if len(back) > 0 {
		o.Note(model.ListPaths(back) + " had to make room, and settle has put it back")
	}
}

// putBackNeeded restores files that were removed to make room for the git checkout at node n, if a declared resource uses
// them and the checkout does not provide them.
func (w *Walk) putBackNeeded(ctx context.Context, n int, o *model.Result) {
	hasMadeRoom := func(r *removal) bool {
		return r != nil && !r.isPurge() && r.orphan.IsInTheWay && slices.Contains(r.scheduled.Replacements, n)
	}
	if !slices.ContainsFunc(w.pruning.removals, hasMadeRoom) {
		return
	}
	defer w.run.Project.InputFiles.Pause()()
	w.pruning.crossNode.Lock()
	defer w.pruning.crossNode.Unlock()
	for _, earlier := range slices.Backward(w.Schedule.Manifest.Order) {
		r := w.removalAt(earlier)
		if !hasMadeRoom(r) || r.undo == nil || w.pruning.records.Options.Exists(r.orphan.Name) {
			continue
		}
		user, _, _ := w.findUsers(ctx, model.Ask{}, r.orphan) // the service reports any error itself
		if user == "" {
			continue
		}
		if err := r.restore(ctx); err != nil {
			o.Warn(user + " needs " + r.orphan.Name + ", which was removed to make room, and is not back: " + err.Error())
			continue
		}
		note := user + " needs " + r.orphan.Name + ", so settle has put it back"
		if o.Status == model.Changed {
			note += "; delete that file before you deploy a commit that adds it to the checkout"
		}
		o.Note(note)
	}
}

func leavesPlaceEmpty(o *model.Result) bool {
	if o.Status == model.Failed || o.Status == model.Interrupted {
		return true
	}
	return o.Stop != nil && o.Status != model.Changed
}

// wasRemovedInVain reports whether r removed its object to make room for node n, and no replacement was created.
func (r *removal) wasRemovedInVain(n int) bool {
	replacements := r.scheduled.Replacements
	hasActed := func(n int) bool { return r.walk.hasStatus(n, model.Changed) }
	return r.undo != nil && slices.Contains(replacements, n) && !slices.ContainsFunc(replacements, hasActed)
}

// restore restores the removed object and its ownership record. It makes one attempt, even after a signal.
func (r *removal) restore(ctx context.Context) error {
	resume := r.walk.batches.pause()
	defer resume()
	undo := r.undo
	r.undo = nil
	if err := undo(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	return r.walk.pruning.ledger.Put(r.orphan.Creation)
}

// backUpRecord saves an ownership record in the backup, so that settle restore restores it along with the file.
func (w *Walk) backUpRecord(c *model.Creation) {
	inState := journal.BackupDir(w.run.State().Dir, w.run.Report().Run) // has the copies for `backup: true`
	for _, dir := range slices.Compact([]string{w.opts.BackupDir, inState}) {
		_ = backup.SaveRecord(dir, w.whole.Identity, c) // on error, a restored file is just not owned by settle
	}
}
