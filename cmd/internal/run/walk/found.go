package walk

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// This file handles objects that existed before settle managed them. It refuses `own: true` for a file that belongs to a
// package, and reports the other objects when they are no longer declared.

// findPackaged looks up which packages contain the files that newly have `own: true`. It runs before the first resource, so
// that plan and apply get the same result.
func (w *Walk) findPackaged(ctx context.Context) {
	paths := w.pruning.records.ListNewlyOwned(w.declared)
	if len(paths) == 0 || w.opts.Engine.SkipGuards {
		return
	}
	packages, _ := w.askPackages(ctx, slices.Sorted(maps.Values(paths))) // on error, findOwningPackage still checks before a removal
	w.pruning.packaged = map[string][]model.Object{}
	for id, path := range paths {
		w.pruning.packaged[id] = packages[path]
	}
}

// refuseOwn returns a failed result if the resource has `own: true` for a file that belongs to a package, or nil.
func (w *Walk) refuseOwn(t *engine.Node) *model.Result {
	packages := w.pruning.packaged[t.ID]
	if len(packages) == 0 {
		return nil
	}
	reason := "refusing to own " + prune.FindOwnPath(t.Resource) + ": it belongs to the " + packages[0].String() + "; leave own out"
	return &model.Result{ID: t.ID, Status: model.Failed, Ignored: t.Resource.IgnoreFailure, Reason: reason}
}

// notePreexisting adds a note for each preexisting object that is no longer declared and still exists.
func (w *Walk) notePreexisting(ctx context.Context, results []model.Result) {
	if w.pruning.limit.excess != "" { // the resources may have been deleted by accident
		w.pruning.records.DeferPreexistingNotes()
	}
	departed := w.pruning.records.ListUndeclaredPreexisting()
	if len(departed) == 0 {
		return
	}
	purged := w.listPurged(results)
	var paths []string
	for _, l := range departed {
		if l.Kind == model.ObjectPath && !w.opts.Engine.SkipGuards {
			paths = append(paths, l.Name)
		}
	}
	packages, _ := w.askPackages(ctx, paths) // errors only affect the advice
	isNoted := map[string]bool{}
	for _, l := range departed {
		message := nameFound(l) + " is left behind: it has left the manifest, but settle did not create it"
		if w.isRemovedIndirectly(l, purged) {
			continue
		}
		if w.pruning.records.IsSetting(l) {
			w.noteRun(l.ID+" has left the manifest", "its effect is left behind")
		} else if !isNoted[message] && !w.checkGone(ctx, &remainingOrphan{left: l}) {
			isNoted[message] = true
			advice := model.Advice{Message: message, Suggestion: w.adviseRemoval(ctx, l, packages[l.Name])}
			w.Notes = append(w.Notes, model.Problem{Advice: advice, Note: true, IsAlert: !w.isPlan}) // an alert, because only one apply shows it, possibly a quiet timer run
		}
	}
}

// isRemovedIndirectly reports whether orphan l disappears as a side effect: of a purge or, for a unit, of removing its package. A
// plan would still find l on the machine.
func (w *Walk) isRemovedIndirectly(l *prune.Leftover, purged map[string]bool) bool {
	if l.Kind == model.ObjectPath {
		return isWithin(l.Name, purged)
	}
	return slices.ContainsFunc(w.pruning.removals, func(r *removal) bool {
		return !r.kept.IsSet() && slices.Contains(r.stops, l.Object)
	})
}

// nameFound returns the resource id of l, plus the object's name if that differs.
func nameFound(l *prune.Leftover) string {
	if ref, _ := model.ParseRef(l.ID); ref.Name == l.Name {
		return l.ID
	}
	return l.ID + " (" + l.String() + ")"
}

// adviseRemoval returns advice on how to remove the preexisting object l. packages are the packages that contain its path.
func (w *Walk) adviseRemoval(ctx context.Context, l *prune.Leftover, packages []model.Object) string {
	ref, properties := w.pruning.records.DeclareAbsent(l)
	// Errors only affect the advice.
	user, _, _ := w.findUsers(ctx, model.Ask{SkipGuards: w.opts.Engine.SkipGuards}, l)
	switch {
	case l.Stay.Why != prune.NotCreated: // something still needs the object
		return l.Stay.Text
	case l.Kind == model.ObjectMembership:
		return "to remove it, give the user only_groups: true"
	case ref.Name == "":
		return "to remove it, declare it again with ensure: absent"
	case user != "":
		return user + " still needs it"
	case schedule.MayLockOutIfRemoved(l.Object):
		return "its removal could lock the admins out"
	case len(packages) > 0:
		return "it belongs to the " + packages[0].String()
	}
	line := "- " + ref.Type + ": [" + strconv.Quote(ref.Name) + ": {" + strings.Join(properties, ", ") + "}]"
	line = strings.ReplaceAll(line, "${", "$${")
	if schedule.IsLoginRelated(l.Object) {
		return "logins or sudo may depend on it; to remove it all the same, add: " + line
	}
	if slices.Contains(l.Proofs, model.ProofOfDirectory) {
		return "to remove it with all that is in it, add: " + line
	}
	return "to remove it, add: " + line
}
