package walk

import (
	"cmp"
	"context"
	"path"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
)

// Finish returns the objects that are left behind after the last walk of a run. It drops the records of
// objects that are gone by other means.
func (w *Walk) Finish(ctx context.Context, results []model.Result) (list []model.LeftBehind, err error) {
	w.noteCommands()
	if len(w.Records.Leftovers) > 0 {
		remaining, gone := w.listRemaining(ctx, results)
		list, err = w.describe(remaining), w.ledger.Put(gone...)
	}
	for _, r := range w.removals {
		if r.Of == nil && r.waits != "" {
			dir := &w.Manifest.Resources[r.Dir]
			entries := model.Object{Kind: model.PartEntries, Name: w.Records.Options.Redact(prune.FindOwnPath(dir))}
			list = append(list, model.LeftBehind{ID: w.Records.Options.Redact(dir.ID()), Object: entries, WaitsFor: w.Records.Options.Redact(r.waits)})
		}
	}
	return list, err
}

// remainder is a leftover that is still there after the run.
type remainder struct {
	*prune.Leftover
	kept     string
	waitsFor string
}

// listRemaining returns the leftovers that are still there, and the records that drop those which
// something else has removed.
func (w *Walk) listRemaining(ctx context.Context, results []model.Result) (remaining []remainder, gone []*model.Creation) {
	purged := w.listPurged(results)
	hasChanged := slices.ContainsFunc(results, func(o model.Result) bool { return o.Status == model.Changed })
	for _, l := range w.Records.Leftovers {
		left, mayBeGone := remainder{Leftover: l, kept: l.Stay.Text}, true
		if r := w.RemovalOf(l); r != nil {
			o := &results[r.Index]
			if waits := w.removalAt(r.Index).waits; waits != "" {
				remaining = append(remaining, remainder{Leftover: l, waitsFor: waits})
				continue
			}
			if !isLeft(o) {
				continue
			}
			left.kept, left.waitsFor = explainRemoval(o), w.findAwaited(r)
			if w.excess != "" && o.Status == model.Skipped {
				left.kept = tooMany
			}
			mayBeGone = hasChanged && o.Keep != "" // a package goes when another replaces it
		}
		if l.Kind == model.ObjectPath && isWithin(l.Name, purged) || mayBeGone && w.checkGone(ctx, &left) {
			gone = append(gone, prune.Dropped(l.Creation))
		} else {
			remaining = append(remaining, left)
		}
	}
	return remaining, gone
}

// checkGone asks the type whether an object is gone. A program also tells why it would keep the object.
func (w *Walk) checkGone(ctx context.Context, l *remainder) bool {
	if l.Spec == nil || ctx.Err() != nil {
		return false
	}
	d, err := l.Spec.Check(ctx, model.Ask{ID: l.ID, SkipGuards: w.opts.SkipGuards, IsAfterWalks: true})
	if err == nil && l.kept == "" && schedule.HasProgram(l.Leftover) {
		l.kept = d.Keep // --prune would not help
	}
	return err == nil && isGone(&d)
}

func isGone(d *model.Decision) bool { return !d.Act && d.Keep == "" && len(d.Unread) == 0 }

// describe returns leftovers for a report. A path stands for the parents that were made for it.
func (w *Walk) describe(remaining []remainder) (list []model.LeftBehind) {
	implied := map[[2]string]bool{}
	for _, l := range remaining {
		for dir := path.Dir(l.Name); l.Kind == model.ObjectPath && len(dir) > 1; dir = path.Dir(dir) {
			implied[[2]string{l.ID, dir}] = true
		}
	}
	listed := map[model.LeftBehind]bool{}
	for _, l := range remaining {
		item := model.LeftBehind{ID: l.ID, Object: model.Object{Kind: l.Kind, Name: w.Records.Options.Redact(l.Name)}, Moved: l.HasMoved, WaitsFor: w.Records.Options.Redact(l.waitsFor)}
		if l.waitsFor == "" {
			item.Kept, item.InvalidType = w.Records.Options.Redact(l.kept), l.Stay.Why == prune.InvalidType
		}
		if !listed[item] && (l.Part != model.PartParent || !implied[[2]string{l.ID, l.Name}]) {
			list, listed[item] = append(list, item), true
		}
	}
	return list
}

// findAwaited returns the id of the failure for which a removal waits, also through other removals, or "".
func (w *Walk) findAwaited(scheduled *schedule.Removal) string {
	r := w.removalAt(scheduled.Index)
	switch o := w.resultOf(r.Index); {
	case r.waits != "":
	case o == nil: // fail_fast
		r.waits = w.findFailure(r, w.listFailures(), hasFailed)
	case o.Status == model.Skipped && slices.ContainsFunc(r.Before, func(on *schedule.Removal) bool { return w.findAwaited(on) != "" }):
		r.waits = o.RootCause
	}
	return r.waits
}

// noteCommands says which commands have left the manifest. Pruning cannot undo them.
func (w *Walk) noteCommands() {
	if !w.Records.Options.Prune || w.Records.Options.Veto.IsSet() {
		return
	}
	if ids := w.Records.ListDepartedCommands(); len(ids) > 0 {
		w.noteRun("no longer in the manifest: "+model.ListPaths(ids), "settle does not undo a command, so its effect stays")
	}
}

// History returns prune.Options.Last for the next run, or nil when this manifest needs none.
func (w *Walk) History(results []model.Result) []byte {
	if !w.Records.Options.Prune && len(w.Records.Options.Last) == 0 && !prune.HasObjects(w.Input.Selected) {
		return nil
	}
	var waiting map[string]int64
	if len(w.Input.Selected.Resources) == len(w.Records.Options.Whole.Resources) {
		waiting = w.listWaitingPurges()
	}
	return w.Records.EncodeHistory(results[:len(w.Input.Selected.Resources)], waiting)
}

// listWaitingPurges returns since when each purge waits, by the id of its directory.
func (w *Walk) listWaitingPurges() map[string]int64 {
	waiting := map[string]int64{}
	for _, r := range w.removals {
		if r.Of != nil {
			continue
		}
		dir, o := &w.Manifest.Resources[r.Dir], w.resultOf(r.Index)
		if since := w.Records.PurgeWaitsSince(dir); r.waits != "" || since != 0 && (o == nil || o.Blocks()) {
			waiting[w.Records.Options.Redact(dir.ID())] = cmp.Or(since, w.Records.Options.Now)
		}
	}
	return waiting
}

// listPurged returns the paths that a purge has removed, or would remove.
func (w *Walk) listPurged(results []model.Result) map[string]bool {
	purged := map[string]bool{}
	for i := range results {
		o := &results[i]
		purges := slices.ContainsFunc(w.Manifest.Resources[i].Objects, func(c model.Claim) bool { return c.Part == model.PartEntries })
		for _, c := range o.Causes {
			if purges && c.Kind == model.CauseUnwanted && (o.Status == model.Changed || o.Status == model.WouldRun) {
				purged[c.Object.Name] = true
			}
		}
	}
	return purged
}

// isWithin reports whether a set has a path, or a directory above it.
func isWithin(name string, set map[string]bool) bool {
	for len(name) > 1 && !set[name] {
		name = path.Dir(name)
	}
	return set[name]
}

// isLeft reports whether the object of a removal is there after the run.
func isLeft(o *model.Result) bool {
	switch o.Status {
	case model.Changed, model.WouldRun, model.MayRun:
		return false
	case model.Stable:
		return !slices.ContainsFunc(o.Traces, func(t model.Trace) bool { return t.How == model.TraceGone })
	}
	return true
}

// explainRemoval returns why a removal has left its object.
func explainRemoval(o *model.Result) string {
	switch {
	case o.Keep != "" || o.Status == model.Stable:
		return o.Keep
	case o.Status == model.NotReached:
		return "the run stopped before its removal"
	}
	return "this run could not remove it, and the next pruning tries again"
}
