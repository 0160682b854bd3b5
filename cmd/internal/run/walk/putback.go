package walk

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/backup"
	"github.com/settle-cm/settle/model"
)

// An object goes before a declared resource that needs its path or its id. If that resource fails, the
// machine would have neither, so the object comes back.

// putBack brings back the objects that were removed for the node n, if its result o leaves the place empty.
func (w *Walk) putBack(ctx context.Context, n int, o *model.Result) {
	if o.Status == model.Changed || w.pruneNow && leavesPlaceEmpty(o) {
		w.putBackNeeded(ctx, n, o)
	}
	if len(w.removals) == 0 || w.pruneNow || !leavesPlaceEmpty(o) {
		return
	}
	w.outOfTurn.Lock()
	defer w.outOfTurn.Unlock()
	var back []string
	for _, earlier := range slices.Backward(w.Schedule.Manifest.Order) {
		r := w.removalAt(earlier)
		if r == nil || !r.hasMadeRoomInVain(n) {
			continue
		}
		if err := r.takeBack(ctx); err != nil {
			o.Warn(r.left.String() + " was removed to make room, and is not back: " + err.Error())
			continue
		}
		r.waiting = waitFor(failedResource, o.ID, "has failed")
		back = append(back, r.left.String())
	}
	if len(back) > 0 {
		o.Notes = append(o.Notes, model.ListPaths(back)+" had to make room, and settle has put it back")
	}
}

// putBackNeeded brings back the paths that a declared resource uses, and that the checkout at the node n lacks.
func (w *Walk) putBackNeeded(ctx context.Context, n int, o *model.Result) {
	hasMadeRoom := func(r *removal) bool {
		return r != nil && !r.isPurge() && r.left.IsInTheWay && slices.Contains(r.scheduled.Replacements, n)
	}
	if !slices.ContainsFunc(w.removals, hasMadeRoom) {
		return
	}
	w.outOfTurn.Lock()
	defer w.outOfTurn.Unlock()
	for _, earlier := range slices.Backward(w.Schedule.Manifest.Order) {
		r := w.removalAt(earlier)
		if !hasMadeRoom(r) || r.undo == nil || w.records.Options.Exists(r.left.Name) {
			continue
		}
		user, _, _ := w.findUsers(ctx, model.Ask{}, r.left) // a service reports the error itself
		if user == "" {
			continue
		}
		if err := r.takeBack(ctx); err != nil {
			o.Warn(user + " needs " + r.left.Name + ", which was removed to make room, and is not back: " + err.Error())
			continue
		}
		note := user + " needs " + r.left.Name + ", so settle has put it back"
		if o.Status == model.Changed {
			note += "; delete that file before you deploy a commit that adds it to the checkout"
		}
		o.Notes = append(o.Notes, note)
	}
}

func leavesPlaceEmpty(o *model.Result) bool {
	if o.Status == model.Failed || o.Status == model.Interrupted {
		return true
	}
	return o.Stop != nil && o.Status != model.Changed
}

// hasMadeRoomInVain reports whether the object was removed for the node n, and no other replacement has its place.
func (r *removal) hasMadeRoomInVain(n int) bool {
	replacements := r.scheduled.Replacements
	hasActed := func(n int) bool { return r.walk.hasStatus(n, model.Changed) }
	return r.undo != nil && slices.Contains(replacements, n) && !slices.ContainsFunc(replacements, hasActed)
}

// takeBack brings back the removed object with its record. It tries that once, also after a signal.
func (r *removal) takeBack(ctx context.Context) error {
	resume := r.walk.batches.pause()
	defer resume()
	undo := r.undo
	r.undo = nil
	if err := undo(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	return r.walk.ledger.Put(r.left.Creation)
}

// backUpRecord lets settle restore put a record back together with its file.
func (w *Walk) backUpRecord(c *model.Creation) {
	_ = backup.SaveRecord(w.opts.BackupDir, w.whole.Identity, c) // without it the file comes back as someone else's
}
