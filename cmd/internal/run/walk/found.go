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

// This file is about the objects that settle has found in place: it refuses own for the file of a package, and
// names the others when they leave the manifest.

// findPackaged asks which packages have the files that this run would begin to own. It asks before the first
// resource, so that a plan and an apply get the same answer.
func (w *Walk) findPackaged(ctx context.Context) {
	paths := w.records.ListNewlyOwned()
	if len(paths) == 0 || w.opts.Engine.SkipGuards {
		return
	}
	packages, _ := w.askPackages(ctx, slices.Sorted(maps.Values(paths))) // findOwningPackage asks again before a removal
	w.packaged = map[string][]model.Object{}
	for id, path := range paths {
		w.packaged[id] = packages[path]
	}
}

// refuseOwn returns the failure of a resource that would own the file of a package, or nil.
func (w *Walk) refuseOwn(t *engine.Task) *model.Result {
	packages := w.packaged[t.ID]
	if len(packages) == 0 || t.Resource.Removal {
		return nil
	}
	reason := "refusing to own " + prune.FindOwnPath(t.Resource) + ": it belongs to the " + packages[0].String() + "; leave own out"
	return &model.Result{ID: t.ID, Status: model.Failed, Ignored: t.Resource.IgnoreFailure, Reason: reason}
}

// noteFound names the objects that were found in place, have left the manifest, and are still there.
func (w *Walk) noteFound(ctx context.Context, results []model.Result) {
	if w.limit.excess != "" { // the manifest may have lost them by accident
		w.records.PutOffFound()
	}
	departed := w.records.ListDepartedFound()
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
	packages, _ := w.askPackages(ctx, paths) // only the advice depends on it
	isNoted := map[string]bool{}
	for _, l := range departed {
		message := nameFound(l) + " is left behind: it has left the manifest, but settle did not create it"
		if isLoginKey(l.Spec) {
			message = nameFound(l) + " has left the manifest, and still logs in: settle did not add it, and it had no own: true"
		}
		if w.goesAlong(l, purged) {
			continue
		}
		if w.records.IsSetting(l) {
			w.noteRun(l.ID+" has left the manifest", "its effect is left behind")
		} else if !isNoted[message] && !w.checkGone(ctx, &remainder{left: l}) {
			isNoted[message] = true
			advice := model.Advice{Message: message, Suggestion: w.adviseRemoval(ctx, l, packages[l.Name])}
			w.Notes = append(w.Notes, model.Problem{Advice: advice, Note: true, IsAlert: !w.isPlan}) // a timer may make the only apply that has it
		}
	}
}

// goesAlong reports whether an object ends with a purge, or as a unit with its package. A plan would still find it.
func (w *Walk) goesAlong(l *prune.Leftover, purged map[string]bool) bool {
	if l.Kind == model.ObjectPath {
		return isWithin(l.Name, purged)
	}
	return slices.ContainsFunc(w.removals, func(r *removal) bool { return !r.kept.IsSet() && slices.Contains(r.stops, l.Object) })
}

// nameFound names an object by its resource, and also by itself where the id does not tell it.
func nameFound(l *prune.Leftover) string {
	if ref, _ := model.ParseRef(l.ID); ref.Name == l.Name {
		return l.ID
	}
	return l.ID + " (" + l.String() + ")"
}

// adviseRemoval says how to remove an object that was found in place. packages have its path.
func (w *Walk) adviseRemoval(ctx context.Context, l *prune.Leftover, packages []model.Object) string {
	ref, properties := w.records.DeclareAbsent(l)
	user, _, _ := w.findUsers(ctx, model.Ask{SkipGuards: w.opts.Engine.SkipGuards}, l) // only the advice depends on it
	switch {
	case l.Stay.Why != prune.NotCreated: // something needs it
		return l.Stay.Text
	case l.Kind == model.ObjectMembership:
		return "to remove it, give the user only_groups: true"
	case ref.Name == "":
		return "to remove it, declare it again with ensure: absent"
	case user != "":
		return user + " still needs it"
	case schedule.IsWayIn(l.Object):
		return "its removal could lock the admins out"
	case len(packages) > 0:
		return "it belongs to the " + packages[0].String()
	}
	line := "- " + ref.Type + ": [" + strconv.Quote(ref.Name) + ": {" + strings.Join(properties, ", ") + "}]"
	line = strings.ReplaceAll(line, "${", "$${")
	if schedule.IsOfLogins(l.Object) {
		return "logins or sudo may depend on it; to remove it all the same, add: " + line
	}
	if slices.Contains(l.Proofs, model.ProofOfDirectory) {
		return "to remove it with all that is in it, add: " + line
	}
	return "to remove it, add: " + line
}
