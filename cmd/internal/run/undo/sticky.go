package undo

import "github.com/settle-cm/settle/model"

const againIncreased = "the key again was increased"

// reviewSticky is Review for the hold of `settle undo --sticky`. The hold ends only if `again` was increased, or if no held
// resource needs a change. Other edits do not count, because no health check would catch an edit that is not the fix.
func (h *Hold) reviewSticky(o ReviewInput) (reason string) {
	if h.Again == nil {
		h.Again = new(o.Whole.Again)
	}
	switch {
	case o.Whole.Again > *h.Again:
		return againIncreased
	case h.mayNeedChange(o):
		return ""
	case len(h.Removals) > 0: // only the walk finds out whether a removal is due
		clear(h.Changes)
		return ""
	}
	return "no held resource needs a change"
}

// mayNeedChange reports whether a held resource needs a change, or whether the plan cannot rule that out.
func (h *Hold) mayNeedChange(o ReviewInput) bool {
	needsNoChange := map[string]bool{}
	for _, id := range h.listUndeclared(o) {
		needsNoChange[id] = true
	}
	for n := range o.Planned {
		// Without its `type: file` file, a script may keep the deployed version, and deploy the held one when the file is back.
		if planned := &o.Planned[n]; planned.Status == model.Stable && !o.Edits.files.lacking[planned.ID] {
			needsNoChange[planned.ID] = true
		}
	}
	for id := range h.Changes {
		if !needsNoChange[id] {
			return true
		}
	}
	return false
}

// inheritStickiness makes h sticky if the hold that is merged into it was sticky.
func (h *Hold) inheritStickiness(merged *Hold) {
	if merged.IsSticky && !h.IsSticky {
		h.IsSticky, h.Again = true, merged.Again
	}
}
