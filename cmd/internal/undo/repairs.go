package undo

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// noteRepair marks the snapshot of a service that was running before the run but is down now, as after another unit's
// restart. A rollback stops that service like any that the run started, and then refreshes it to start it again.
func (c *Recorder) noteRepair(r *model.Resource, it *item) {
	isOff := it.Kind == model.ObjectUnit && it.Former.IsAbsent
	if !isOff || r.Removal || !c.WasRunning(r.ID()) { // a removal may share a declared service's id, but concern another unit
		return
	}
	switch it.Part {
	case model.PartStarted:
		it.IsRepair = true
	case model.PartRefresh:
		it.Former.IsAbsent = false // so that the refresh starts the service
	}
}

func (r *Record) hasRepair(s *step) bool {
	return slices.ContainsFunc(s.Items, func(n int) bool { return r.items[n].IsRepair })
}
