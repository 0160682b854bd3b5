package undo

import (
	"crypto/sha256"
	"maps"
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
	Edits      *Edits
}

// Review compares the hold with a later manifest and its plan. It returns why the hold ends, as a clause for a
// message. If the hold stays, it returns "", and updates the hold. apply --again ends a hold too.
// After the run, saveHolds in ../supervisor/holds.go deletes an ended hold, unless other runs still need the hold of a lock-out.
func (h *Hold) Review(o Outlook) (reason string) {
	h.noteApart(o.Holds)
	for _, rule := range endRules {
		if reason = rule(h, o); reason != "" {
			return reason
		}
	}
	h.acceptEdits(o)
	return ""
}

// Each of these rules returns why a hold ends, or "". The rules that name the edit most exactly come first.
var endRules = []func(*Hold, Outlook) string{
	(*Hold).endByDeletion,
	(*Hold).endByRedeclaration,
	(*Hold).endByHeldChange,
	(*Hold).endByCause,
	(*Hold).endByConnectedEdit,
	(*Hold).endLockOutByAnyEdit,
}

// endLockOutByAnyEdit lets any edit end the hold of a lock-out: a missing account, rule or notify has no edge to
// what was undone. The run has to be able to notice the same lock-out again.
func (h *Hold) endLockOutByAnyEdit(o Outlook) string {
	if h.followsLockOut() && !h.Escapes(o.Sight) && o.Edits.isManifestEdited() {
		return "the manifest or one of its values has changed, which may correct the lock-out"
	}
	return ""
}

// endByRedeclaration ends the hold if an edit has brought back a resource whose removal was undone.
func (h *Hold) endByRedeclaration(o Outlook) string {
	at := slices.IndexFunc(o.Whole.Resources, func(r model.Resource) bool { return r.Off == "" && h.Removals[r.ID()] })
	if at >= 0 && o.Edits.isManifestEditedOrUnknown() {
		return o.Whole.Resources[at].ID() + " is declared again"
	}
	return ""
}

// endByCause ends the hold if the reason for which a check or a service has undone the run may be gone.
// A new connected resource can be that reason, such as a directory that a release has lacked.
func (h *Hold) endByCause(o Outlook) string {
	if h.Cause == nil {
		return ""
	}
	if o.Whole.Again > h.Cause.Again {
		return "the key again was increased"
	}
	for _, id := range slices.Sorted(maps.Keys(h.Cause.Checks)) {
		if edit := h.describeCheckEdit(o, id); edit != "" {
			return id + edit
		}
	}
	for i := range o.Whole.Resources {
		if id := o.Whole.Resources[i].ID(); o.Edits.isNewlyConnected(id) {
			return id + wasAdded
		}
	}
	return ""
}

const (
	wasAdded   = " is now connected to a held resource"
	wasChanged = " has a changed value or source file" // the value can also come from a flag, the environment or a fact
	wasDeleted = " was deleted or turned off"
)

// describeCheckEdit returns how the manifest has changed a check that caused the undo, or "".
func (h *Hold) describeCheckEdit(o Outlook, id string) string {
	check, before := findCheck(o.Whole, id), h.Cause.Checks[id]
	if check == nil {
		isRoleUpdate := isCheckOfRole(id) && !o.Edits.isDeletedByManifest(id)
		if isRoleUpdate || !o.IsComplete { // a fact may yet give a check this name
			return ""
		}
		return wasDeleted
	}
	isChanged := check.Sum != "" && before != "" && check.Sum != before // a check that waits for a fact has no sum
	if isOfType(check) {
		isChanged = o.Edits.isCheckEdited(id)
	}
	if isChanged {
		return " is now declared differently"
	}
	return ""
}

// endByDeletion ends the hold if an edit has deleted a held resource. It only drops a resource that an update
// of a role has deleted, or that only the earlier of two undone runs had.
func (h *Hold) endByDeletion(o Outlook) string {
	for _, id := range h.listUndeclared(o) {
		if !h.IsOlder && o.Edits.isDeletedByManifest(id) {
			return id + wasDeleted
		}
		delete(h.Changes, id)
	}
	return ""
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

// endByConnectedEdit ends the hold if an edit changes an object that is connected with a held one. The edit
// may complete the undone change, as the application's copy of a password does. A service that a held
// resource refreshes does not count: it is due with or without the edit, and its status is not WouldRun.
func (h *Hold) endByConnectedEdit(o Outlook) string {
	for n := range o.Planned {
		r := &o.Part.Resources[n]
		switch id := r.ID(); {
		case o.Planned[n].Status != model.WouldRun || !h.isConnectedEdit(o.Edits, r):
		case o.Edits.isNewlyConnected(id):
			return id + wasAdded
		default:
			return id + wasChanged + ", and is connected to a held resource"
		}
	}
	return ""
}

// isConnectedEdit reports whether a connected resource with an object was edited or added. A resource of Apart does not count.
func (h *Hold) isConnectedEdit(e *Edits, r *model.Resource) bool {
	id := r.ID()
	if h.HasChange(id) || slices.Contains(h.Apart, id) || len(r.Objects) == 0 {
		return false
	}
	return e.isChangedByManifest(id) || e.isNewlyConnected(id)
}

// endByHeldChange ends the hold if a held resource would make a different change, or none.
func (h *Hold) endByHeldChange(o Outlook) string {
	for n := range o.Planned {
		r, planned := &o.Part.Resources[n], &o.Planned[n]
		switch id := r.ID(); {
		case !h.HasChange(id) || !h.followChange(o.Edits, r, planned):
		case o.Edits.isChangedByManifest(id):
			return id + wasChanged
		case planned.Status == model.Stable:
			return id + " needs no change now"
		default:
			return id + " would now make a different change"
		}
	}
	return ""
}

// followChange reports whether a held resource would make another change, or none. Otherwise it notes what
// the plan tells of the held change.
func (h *Hold) followChange(e *Edits, r *model.Resource, planned *model.Result) (isCorrected bool) {
	switch id := r.ID(); {
	case e.isUndecidedByMissingFile(id):
		return false
	case planned.Status == model.WouldRun && e.hasNewProjectFile(id):
		return true
	case planned.Status == model.Stable:
		return h.followStable(r, e.hasOtherValues(id))
	case planned.Status == model.WouldRun || planned.Status == model.WouldRefresh:
		return h.followDue(r, planned, e.hasOtherValues(id))
	case !e.isChangedByManifest(id): // the plan is uncertain or has failed, as when a git server does not answer
		return false
	case h.Changes[id] == "": // without a sum, each edit of the resource may be the correction
		return true
	}
	isLikely := planned.Status == model.MayRun && planned.Change.DiffSum != ""
	return isLikely && !isSameChange(sumChange(r, planned), h.Changes[r.ID()])
}

// followStable is followChange for a resource that has nothing to do.
func (h *Hold) followStable(r *model.Resource, hasOtherValues bool) (isCorrected bool) {
	tellsNothing := h.Changes[r.ID()] == "" || len(r.Objects) == 0 // its object is not back exactly, or it is a command
	if tellsNothing && !hasOtherValues {
		delete(h.Changes, r.ID())
		return false
	}
	return true // the commit was reverted, or someone has made the change by hand
}

// followDue is followChange for a resource that is certain to act.
func (h *Hold) followDue(r *model.Resource, planned *model.Result, hasOtherValues bool) (isCorrected bool) {
	id, now := planned.ID, sumChange(r, planned)
	switch held, undone := h.Changes[id], h.Undone[id]; {
	case undone != "" && isSameChange(now, undone):
		h.Changes[id] = undone
		return false
	case r.Footprint.Switches != nil && !hasOtherValues: // the change of a service also differs when the service is down
		return false
	case held != "":
		return !isSameChange(now, held)
	case hasOtherValues || h.hasOtherGoal(r, planned): // without a sum, each edit of the resource may be the correction
		return true
	}
	h.Changes[id] = now // the resource is declared as in the undone run, so this is its change
	return false
}

// hasOtherGoal reports whether a resource with the same declaration has another goal, such as a new commit on a branch.
func (h *Hold) hasOtherGoal(r *model.Resource, planned *model.Result) bool {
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

// IsWorthPlanning reports whether the plan of a resource of Select can end the hold: it is held, it refreshes a held
// one, or it was edited. Any other due resource, such as a stopped database, would only make these plans uncertain.
func (h *Hold) IsWorthPlanning(e *Edits, r *model.Resource) bool {
	return h.HasChange(r.ID()) || slices.ContainsFunc(r.Subscribers, h.HasChange) || h.isConnectedEdit(e, r)
}
