package walk

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// review asks the resources whose effect depends on what the whole run leaves. left has the outcomes of a plan.
func (w *Walk) review(left *model.Outcomes) {
	if !w.IsLast {
		return
	}
	for n := range w.Input.Selected.Resources {
		r, o := &w.Manifest.Resources[n], &w.Decisions[n]
		if r.Footprint.Review == nil || o.Blocks() || o.Status == model.Failed || model.HasCause(o.Causes, model.CauseGuard) {
			continue
		}
		findings := r.Footprint.Review(left.Foresight())
		switch {
		case len(findings) == 0:
			continue
		case !model.WarnsOfReviews.In(w.Records.Options.Whole.Edition):
			o.Notes = slices.Concat(o.Notes, findings)
		default:
			o.Warnings = slices.Concat(o.Warnings, findings)
			w.failOnWarnings(r, o)
		}
		o.IsAmended = o.Status != model.Failed
		w.opts.Watch.Finished(n, o)
	}
}
