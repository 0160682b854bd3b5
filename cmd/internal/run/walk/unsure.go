package walk

import (
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// A plan shows a removal as "may run" if only the apply can decide it. stay.go covers uncertainty about failures, guards
// and health checks. This file covers uncertainty about what the manifest declares.

func markMayRun(o *model.Result) {
	o.Status = model.MayRun
	o.Refreshes = model.Maybe
}

// markPurgeMayRun marks a planned purge as "may run" if its directory is, or if unread facts may declare more entries.
func (w *Walk) markPurgeMayRun(t *engine.Node, o *model.Result) {
	if !schedule.Purges(t.Resource) {
		return
	}
	if o.Status == model.WouldRun && w.Schedule.MayDeclareMore() {
		markMayRun(o)
		return
	}
	purge := w.Schedule.RemovalAt(t.Index) // nil for the directory itself
	if purge != nil && w.hasStatus(purge.Dir, model.MayRun) && !hasFailed(o) {
		markMayRun(o)
	}
}

// markMayRunForFact marks a planned removal as "may run" if a resource that depends on an unread fact may declare the same
// object.
func (r *removal) markMayRunForFact(o *model.Result) {
	if r.isPurge() || r.isAccountExpiry() {
		return
	}
	if o.Status == model.WouldRun && r.walk.Schedule.MayDeclareAgain(r.scheduled) {
		markMayRun(o)
		o.Reason = "will be removed, unless a resource that waits for a fact has it: " + r.orphan.String()
	}
}
