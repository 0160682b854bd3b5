package undo

import "github.com/settle-cm/settle/model"

// noteRepair marks the items that find a service down which ran before the run, as after the restart of another unit.
// An undo stops such a service as any that the run has started, and its refresh starts it again.
func (c *Recorder) noteRepair(r *model.Resource, it *item) {
	isOff := it.Kind == model.ObjectUnit && it.Former.IsAbsent
	if !isOff || r.Removal || !c.WasRunning(r.ID()) { // a removal may have the id of a declared service, but another unit
		return
	}
	switch it.Part {
	case model.PartStarted:
		it.IsRepair = true
	case model.PartRefresh:
		it.Former.IsAbsent = false
	}
}
