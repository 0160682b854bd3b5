package scope

import (
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/replace"
)

// A task such as `clean` has to run on a full disk, because it frees the space. So a write that fails for lack of space
// blocks only a command whose record protects something.

// SkipsRecord reports whether a task goes on although it could not write the records of the resources with these ids.
// err is the error of that write, and may be nil.
func (r *Run) SkipsRecord(err error, ids ...string) bool {
	if !r.Rules.SurvivesFullDisk || !replace.IsDiskFull(err) || slices.ContainsFunc(ids, r.needsRecord) {
		return false
	}
	r.fullDisk.CompareAndSwap(nil, &err)
	return true
}

// SkipsManifestRecord is SkipsRecord for a file that describes the whole manifest. A task that selects only commands
// goes on, because each command's own record decides whether it starts.
func (r *Run) SkipsManifestRecord(err error) bool {
	isOther := func(resource model.Resource) bool { return !resource.IsCommand() }
	return err != nil && !slices.ContainsFunc(r.Project.Manifest.Resources, isOther) && r.SkipsRecord(err)
}

// NoteFullDisk reports the first write that SkipsRecord has passed over.
func (r *Run) NoteFullDisk() {
	if err := r.fullDisk.Load(); err != nil {
		r.Alert("this call is not fully recorded in the state: "+(*err).Error(), "")
	}
}

// needsRecord reports whether a later run or a rollback could go wrong if the resource id acted without a record.
func (r *Run) needsRecord(id string) bool {
	whole := r.Project.Whole
	at := slices.IndexFunc(whole.Resources, func(resource model.Resource) bool { return resource.ID() == id })
	if at < 0 {
		return true
	}
	c := &whole.Resources[at]
	about := c.Spec.About()
	reasons := []bool{
		!c.IsCommand(), c.Publishes(), c.Subscribes(), c.Pair != nil, about.Process.Reboots,
		about.Creates, c.InputFiles() != nil, c.Generates() != nil,
		!about.Unconditional && hasDependents(whole, at), // a guard may accept the output of a killed attempt
		c.HasDecodedUndoCommand(), c.RunsAgain(), len(c.Undo.Pins) > 0,
		r.Memory != nil && len(r.Memory.OwedTo(c)) > 0,
	}
	isHarmless := c.SkipsUndo() || c.IsGroup() || about.Check
	return slices.Contains(reasons, true) || !isHarmless && mayBlockRollback(whole, id)
}

func hasDependents(whole *model.Manifest, n int) bool {
	return slices.ContainsFunc(whole.Resources, func(r model.Resource) bool {
		return slices.ContainsFunc(r.Upstream, func(e model.Edge) bool { return e.On == n })
	})
}

// mayBlockRollback reports whether the command id depends on a resource that a rollback restores, or the reverse. A
// rollback must not pass such a command, which may be a migration.
func mayBlockRollback(whole *model.Manifest, id string) bool {
	var restorable []string
	for n := range whole.Resources {
		if r := &whole.Resources[n]; r.Exec == nil && r.Type != model.FactType || r.HasUndoCommand() {
			restorable = append(restorable, r.ID())
		}
	}
	if restorable == nil {
		return false
	}
	upstream := model.Selection{Only: []string{id}}.Select(whole).ListIDs()
	isUpstream := func(other string) bool { return upstream[other] }
	return slices.ContainsFunc(restorable, isUpstream) || model.Selection{Only: restorable}.Select(whole).ListIDs()[id]
}
