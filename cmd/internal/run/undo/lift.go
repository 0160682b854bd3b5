package undo

import (
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Outlook is what a later run knows before it applies.
type Outlook struct {
	Whole      *model.Manifest
	Part       *model.Manifest // the result of Hold.Select
	Planned    []model.Result  // the plan of Part
	IsComplete bool            // no resource waits for a fact
	Sight      Sight
	Holds      Holds // all of the state
}

// Review brings Changes up to date with a later manifest, and reports whether that lifts the hold: the manifest asks
// for something else than what was undone. apply --again lifts it too, or with a selection the selected changes.
// After the run, saveHolds in ../supervisor/holds.go deletes a lifted hold, unless that of a lock-out is still needed.
func (h *Hold) Review(o Outlook) (isLifted bool) {
	if h.mayMendLockOut(o) || h.declaresRemovedAgain(o) {
		return true
	}
	if h.Cause != nil && h.mayHaveLostCause(o) {
		return true
	}
	h.dropOlder(o)
	h.noteApart(o.Holds)
	if h.lacksResource(o) {
		return true
	}
	for n := range o.Planned {
		r, planned := &o.Part.Resources[n], &o.Planned[n]
		if h.isOtherHalf(o, r, planned) {
			return true
		}
		isCorrected := h.followChange(o, r, planned)
		if isCorrected {
			return true
		}
	}
	return false
}

// isEdited reports whether the files or values of a manifest differ from those of the undone run.
func (h *Hold) isEdited(whole *model.Manifest) bool { return whole.Hash != h.Hash }

// mayMendLockOut lets any edit end the hold of a lock-out: a missing account, rule or notify has no edge to
// what was undone. The run has to be able to notice the same lock-out again.
func (h *Hold) mayMendLockOut(o Outlook) bool {
	isOfLockOut := h.IsOfLockOut || h.IsOfAccess
	return isOfLockOut && !h.Escapes(o.Sight) && h.isEdited(o.Whole)
}

// declaresRemovedAgain reports whether an edit has brought back a resource whose removal was undone.
func (h *Hold) declaresRemovedAgain(o Outlook) bool {
	isBack := func(r model.Resource) bool { return r.Off == "" && h.Removals[r.ID()] }
	return h.isEdited(o.Whole) && slices.ContainsFunc(o.Whole.Resources, isBack)
}

// mayHaveLostCause reports whether the reason for which a check or a service has undone a run may be gone.
func (h *Hold) mayHaveLostCause(o Outlook) bool {
	return o.Whole.Again > h.Cause.Again || h.hasEditedCheck(o) || h.hasNewNeighbour(o.Whole)
}

// hasEditedCheck reports whether a check that has caused the undo has been edited, turned off or deleted.
func (h *Hold) hasEditedCheck(o Outlook) bool {
	sums := map[string]string{}
	for _, c := range o.Whole.Checks {
		sums[c.ID] = c.Sum
	}
	for id, sum := range h.Cause.Checks {
		switch now, isDeclared := sums[id]; {
		case !isDeclared && o.IsComplete: // else a fact may yet give a check this name
			return true
		case now != "" && sum != "" && now != sum: // a check that waits for a fact has no sum
			return true
		}
	}
	return false
}

// hasNewNeighbour reports whether an edit has connected another resource with the held ones, such as a
// directory that a release has lacked.
func (h *Hold) hasNewNeighbour(whole *model.Manifest) bool {
	if !h.isEdited(whole) {
		return false
	}
	known := map[string]bool{}
	for _, id := range h.Cause.Connected {
		known[id] = true
	}
	return slices.ContainsFunc(h.listConnected(whole), func(id string) bool { return !known[id] })
}

// dropOlder forgets the resources that only an older one of several undone runs had.
func (h *Hold) dropOlder(o Outlook) {
	for _, id := range h.listUndeclared(o) {
		if h.IsOlder || h.Changes[id] == "" && !h.isEdited(o.Whole) {
			delete(h.Changes, id)
		}
	}
}

// noteApart remembers the resources of the other holds, whose correction can take several edits.
func (h *Hold) noteApart(all Holds) {
	for _, other := range all {
		if other.Run != h.Run { // a failure of the same run is part of the same change
			h.Apart = slices.Concat(h.Apart, other.ListChanged())
		}
	}
	h.Apart = slices.Compact(slices.Sorted(slices.Values(h.Apart)))
}

// lacksResource reports whether a held resource has left the manifest, or is off.
func (h *Hold) lacksResource(o Outlook) bool { return len(h.listUndeclared(o)) > 0 }

func (h *Hold) listUndeclared(o Outlook) []string {
	if !o.IsComplete { // a resource that waits for a fact may get the id
		return nil
	}
	declared := map[string]bool{}
	for i := range o.Whole.Resources {
		r := &o.Whole.Resources[i]
		declared[r.ID()] = r.Off == ""
	}
	return slices.DeleteFunc(h.ListChanged(), func(id string) bool { return declared[id] })
}

// isOtherHalf reports whether an edit changes an object that is connected with a held one. That may complete
// the undone change, as the application's copy of a password does. A resource of Apart completes nothing.
func (h *Hold) isOtherHalf(o Outlook, r *model.Resource, planned *model.Result) bool {
	if h.HasChange(planned.ID) || slices.Contains(h.Apart, planned.ID) || !h.isEdited(o.Whole) {
		return false
	}
	return len(r.Objects) > 0 && planned.Status == model.WouldRun
}

// followChange reports whether a held resource would make another change, or none. Otherwise it notes what
// the plan tells of the held change.
func (h *Hold) followChange(o Outlook, r *model.Resource, planned *model.Result) (isCorrected bool) {
	id, isEdited := planned.ID, h.isEdited(o.Whole)
	switch {
	case !h.HasChange(id):
		return false
	case planned.Status == model.Stable:
		return h.followStable(r, isEdited)
	case planned.Status == model.WouldRun || planned.Status == model.WouldRefresh:
		return h.followDue(r, planned, isEdited)
	case !isEdited:
		return false
	case h.Changes[id] == "": // without a sum, each edit may be the correction
		return true
	}
	// A doubt that is wrong repeats the change only once for each edit of the manifest.
	isLikely := planned.Status == model.MayRun && planned.Change.DiffSum != ""
	return isLikely && !isSameChange(sumChange(r, planned), h.Changes[id])
}

// followStable is followChange for a resource that has nothing to do.
func (h *Hold) followStable(r *model.Resource, isEdited bool) (isCorrected bool) {
	tellsNothing := h.Changes[r.ID()] == "" || len(r.Objects) == 0 // its object is not back exactly, or it is a command
	if tellsNothing && !isEdited {
		delete(h.Changes, r.ID())
		return false
	}
	return true // the commit was reverted, or someone has made the change by hand
}

// followDue is followChange for a resource that is certain to act.
func (h *Hold) followDue(r *model.Resource, planned *model.Result, isEdited bool) (isCorrected bool) {
	id, now := planned.ID, sumChange(r, planned)
	switch held, undone := h.Changes[id], h.Undone[id]; {
	case undone != "" && isSameChange(now, undone):
		h.Changes[id] = undone
		return false
	case held != "":
		return !isSameChange(now, held)
	case isEdited || h.hasEditedSource(r, planned): // without a sum, each edit may be the correction
		return true
	}
	h.Changes[id] = now // the manifest is that of the undone run, so this is its change
	return false
}

// hasEditedSource reports whether a resource has another goal than in the undone run, although the manifest is the same.
func (h *Hold) hasEditedSource(r *model.Resource, planned *model.Result) bool {
	now, undone := findGoal(sumChange(r, planned)), findGoal(h.Undone[planned.ID])
	areKnown := now != "" && undone != ""
	isJudgedAgain := h.Cause != nil || h.IsOfAccess
	return isJudgedAgain && areKnown && now != undone
}

// findGoal returns the model.Reversal.Goal in a result of sumChange, or "".
func findGoal(sum string) string { return sum[min(len(sum), 2*sha256.Size):] }

// isSameChange compares two results of sumChange. A plan may not know the goal. Where both have it, the goal
// decides: the diff also changes when someone writes to the object.
func isSameChange(a, b string) bool {
	if findGoal(a) != "" && findGoal(b) != "" {
		return findGoal(a) == findGoal(b)
	}
	return strings.HasPrefix(a, b) || strings.HasPrefix(b, a)
}

// Select returns the part of a manifest whose plan tells whether the hold ends: the held resources and some
// others, with all that is upstream of them. After an edit it adds what is downstream, and upstream of that.
func (h *Hold) Select(whole *model.Manifest, others []string) *model.Manifest {
	ids := append(h.ListChanged(), others...)
	if len(ids) == 0 {
		return &model.Manifest{}
	}
	if h.isEdited(whole) {
		ids = append(ids, h.listDownstream(whole)...)
	}
	return model.Selection{Only: ids}.Select(whole)
}

func (h *Hold) listDownstream(whole *model.Manifest) (ids []string) {
	follows := make([]bool, len(whole.Resources))
	for _, n := range whole.Order {
		r := &whole.Resources[n]
		follows[n] = h.HasChange(r.ID()) || slices.ContainsFunc(r.Upstream, func(e model.Edge) bool { return follows[e.On] })
		if follows[n] {
			ids = append(ids, r.ID())
		}
	}
	return ids
}

// IsWorthPlanning reports whether the plan of a resource of Select can end the hold: it is held, it refreshes a held
// one, or it may be the other half. A command that always runs would leave each answer open, and keep the hold for good.
func (h *Hold) IsWorthPlanning(whole *model.Manifest, r *model.Resource) bool {
	if h.HasChange(r.ID()) || slices.ContainsFunc(r.Subscribers, h.HasChange) {
		return true
	}
	return h.isEdited(whole) && len(r.Objects) > 0
}
