package walk

import (
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// A plan says "may run" of a removal that only the apply can decide. stay.go has the doubts about failures, guards
// and checks. These are the doubts about what the manifest declares.

func makeUnsure(o *model.Result) {
	o.Status = model.MayRun
	o.Refreshes = model.Maybe
}

// doubtPurge makes a planned purge as uncertain as its directory, and as the facts that wait.
func (w *Walk) doubtPurge(t *engine.Task, o *model.Result) {
	if !schedule.Purges(t.Resource) {
		return
	}
	if o.Status == model.WouldRun && w.Schedule.MayDeclareMore() {
		makeUnsure(o)
		return
	}
	purge := w.Schedule.RemovalAt(t.Index) // nil for the directory itself
	if purge != nil && w.hasStatus(purge.Dir, model.MayRun) && !hasFailed(o) {
		makeUnsure(o)
	}
}

// doubtForFact makes a planned removal uncertain while a resource that waits for a fact may have its object.
func (w *Walk) doubtForFact(t *engine.Task, o *model.Result) {
	r := w.removalAt(t.Index)
	if r == nil || r.isPurge() || r.isClosing() {
		return
	}
	if o.Status == model.WouldRun && w.Schedule.MayDeclareAgain(r.scheduled) {
		makeUnsure(o)
		o.Reason = "will be removed, unless a resource that waits for a fact has it: " + r.left.String()
	}
}
