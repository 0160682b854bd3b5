package walk

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// review asks the resources whose effect depends on what the whole run leaves. left has the outcomes of a plan.
func (w *Walk) review(left *model.Outcomes) {
	if !w.Schedule.IsLast {
		return
	}
	for n := range w.declared {
		r, o := w.node(n), &w.Decisions[n]
		if r.Footprint.Review == nil || !isAsDeclared(o) {
			continue
		}
		findings := r.Footprint.Review(left.Foresight())
		if len(findings) == 0 {
			continue
		}
		if model.WarnsOfReviews.In(w.whole.Edition) {
			o.Warnings = slices.Concat(o.Warnings, findings)
			w.failOnWarnings(r, o)
		} else {
			o.Notes = slices.Concat(o.Notes, findings)
		}
		o.IsAmended = !hasFailed(o)
		w.opts.Engine.Watch.Finished(n, o)
	}
}
