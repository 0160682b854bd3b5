package run

import (
	"errors"
	"slices"

	"github.com/settle-cm/settle/model"
)

// Checkouts of a named manifest share one journal, which records work by resource id and not by checkout. So a success in one
// checkout also ends the pending refreshes and the unfinished mark of that id in the other checkout.

// findConflict implements identity.Task.FindConflict.
func (r *run) findConflict() (id string, hasConflict bool) {
	for n := range r.l.Manifest.Resources {
		if resource := &r.l.Manifest.Resources[n]; mayDisturb(resource, &r.state.Memory) {
			return resource.ID(), true
		}
	}
	return "", r.state.recovery != nil || r.hasUnfinishedUndo() // the run would first do that work in this checkout
}

// admitSelection repeats findConflict before a selection, because a pattern may have added commands to the run. On a
// conflict it fails the call, and reports false.
func (r *run) admitSelection() bool {
	if !r.leavesState {
		return true
	}
	id, _ := r.findConflict() // a conflict without an id concerns the whole run, which was admitted
	if id != "" {
		r.named.FailName(errors.New(id + " could disturb the work that another checkout has left; " +
			"finish that work in its own directory first"))
	}
	return id == ""
}

// mayDisturb reports whether a selected resource could end the work that another checkout has left in memory, or leave work
// that a run in the other checkout would end. The rules on memory also hold if the checkouts declare the resource differently.
func mayDisturb(r *model.Resource, memory *model.Memory) bool {
	isNamed := func(id string) bool { return id == r.ID() || id == r.AliasID() }
	switch {
	case slices.ContainsFunc(memory.Owed, func(o model.OwedRefresh) bool { return isNamed(o.ID) || isNamed(o.By) }):
		return true
	case r.Off != nil && !r.IsDisabled(): // a command on request that the task does not request
		return false
	case r.Pair != nil, r.Publishes():
		return true
	case r.IsGroup():
		return false
	}
	effects := r.ExecEffects()
	hasLeftPaths := len(memory.RemainsOf(r).Paths) > 0
	reliesOnMark := r.Creates() != nil || hasLeftPaths // only the unfinished mark shows that an output is partial
	return !effects.IsStandalone || reliesOnMark && !effects.IsBoundToCheckout
}

// ownsState reports whether the run stores what its manifest declares, such as its objects and health checks.
func (r *run) ownsState() bool { return r.state.locked != nil && !r.leavesState }
