package prune

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// NameOrder returns SavedPlan.Removal for Options.First.
func NameOrder(first bool) string {
	if first {
		return "first"
	}
	return "late"
}

// CheckSaved returns why the removals of a saved plan are not those of this run, or "". Settle 0.2
// planned them in another order, and a purge as a part of its directory.
func CheckSaved(saved *model.SavedPlan, m *model.Manifest, first bool) string {
	if first && saved.Removal != NameOrder(true) {
		return "it was made without --prune-now"
	}
	if saved.Removal != "" {
		return ""
	}
	purges := slices.ContainsFunc(m.Resources, func(r model.Resource) bool { return r.Footprint.Purge != nil && r.Off == "" })
	if purges || len(saved.Decisions) > len(m.Resources) {
		return "it was made by settle " + saved.Version + ", which removed objects in another order"
	}
	return ""
}
