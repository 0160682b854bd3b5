package undo

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// noteRepair handles an item whose service ran before the run but is down now, as after the restart of another unit.
// An undo stops that service like any other that the run has started, and then refreshes it.
func (c *Recorder) noteRepair(r *model.Resource, it *item) {
	isOff := it.Kind == model.ObjectUnit && it.Former.IsAbsent
	if !isOff || r.Removal || !c.WasRunning(r.ID()) { // a removal may have the id of a declared service, but another unit
		return
	}
	switch it.Part {
	case model.PartStarted:
		it.IsRepair = true
	case model.PartRefresh:
		it.Former.IsAbsent = false // so that the refresh starts it
	}
}

func (r *Record) hasRepair(s *step) bool {
	return slices.ContainsFunc(s.Items, func(n int) bool { return r.items[n].IsRepair })
}
