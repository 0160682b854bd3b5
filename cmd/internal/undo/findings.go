package undo

import (
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Findings has what a plan shows about held resources, by id. The manifest alone does not show the tip of a git branch, or
// that somebody has made a held change by hand.
type Findings map[string]finding

type finding struct {
	isConverged     bool
	hasOtherVersion bool // the resource would make another change than the rolled-back change
}

// NeedsPlan reports whether the hold has a resource that only a plan can assess, and that known lacks. The plan of a command
// shows nothing: an idle command may only lack a trigger, and deploy the held release when it gets one.
func (h *Hold) NeedsPlan(known Findings) bool {
	return slices.ContainsFunc(h.ListChanged(), func(id string) bool {
		_, isKnown := known[id]
		return !isKnown && !isCommand(id)
	})
}

// IsWorthPlanning reports whether the plan for the hold includes r. After a failed check, it has only the held resources and
// their publishers. Other resources, such as a stopped database, would make the relevant results uncertain.
func (h *Hold) IsWorthPlanning(r *model.Resource) bool {
	if r.Pair != nil { // an opener would run because of the held change itself
		return false
	}
	if h.IsSticky { // any dependency may cause a held resource to need a change
		return true
	}
	return h.HasChange(r.ID()) || slices.ContainsFunc(r.Subscribers, h.HasChange)
}

// Assess adds the findings for the held resources to all. part is the result of Select, and planned has a result for each of
// its resources.
func (h *Hold) Assess(all Findings, whole, part *model.Manifest, planned []model.Result) {
	lacksFile := findLackingFiles(whole) // without its `type: file` file, a script may keep the deployed version
	for n := range planned {
		r, o := &part.Resources[n], &planned[n]
		switch id := r.ID(); {
		case !h.HasChange(id) || r.IsDisabled():
		case lacksFile[id]:
			all[id] = finding{}
		case isCommand(id):
			all[id] = finding{isConverged: o.Status == model.Stable && h.FollowsLockOut() && !h.IsSticky}
		default:
			all[id] = finding{isConverged: o.Status == model.Stable, hasOtherVersion: h.compareChange(r, o)}
		}
	}
}

// compareChange reports whether r is certain to make another change than the rolled-back change. If the two cannot be compared,
// it stores the planned change for the next run to compare.
func (h *Hold) compareChange(r *model.Resource, planned *model.Result) (isOther bool) {
	if planned.Status != model.WouldRun || r.Undo.Switches != nil { // an outage alone alters a service's planned change
		return false
	}
	id, now := r.ID(), sumChange(r, planned)
	switch held, undone := h.Changes[id], h.Undone[id]; {
	case undone != "" && isSameChange(now, undone):
		h.Changes[id] = undone
		return false
	case findGoal(now) != "" && findGoal(undone) != "":
		return true
	case held != "":
		return !isSameChange(now, held)
	}
	h.Changes[id] = now
	return false
}

// findOtherVersion names a held resource that would fetch another version although its properties are the same, or returns "".
func (h *Hold) findOtherVersion(o ReviewInput) string {
	for _, id := range h.ListChanged() {
		if !o.Findings[id].hasOtherVersion || !o.IsSelected(id) || h.hasOtherContent(o.Checkout, id) {
			continue
		}
		if !o.Checkout.copiesOutput(id) || !h.Release.hasSources() { // two builds of the same sources may differ
			return id + differentChange
		}
	}
	return ""
}

const differentChange = " would now make a different change"

// findGoal extracts the model.Reversal.Goal from a result of sumChange, or returns "".
func findGoal(sum string) string { return sum[min(len(sum), 2*sha256.Size):] }

// isSameChange compares two results of sumChange. If both include a goal (the target state), only the goals are compared,
// because the diff also changes when someone modifies the object. A plan may lack the goal.
func isSameChange(a, b string) bool {
	if findGoal(a) != "" && findGoal(b) != "" {
		return findGoal(a) == findGoal(b)
	}
	return strings.HasPrefix(a, b) || strings.HasPrefix(b, a)
}
