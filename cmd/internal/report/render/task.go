package render

import "github.com/settle-cm/settle/model"

// isPlainSuccess reports whether a resource has succeeded or was up to date, and no guard holds back its refresh.
func isPlainSuccess(o *model.ResourceReport) bool {
	isWithheld := o.Has(model.CauseOwed) && o.Has(model.CauseGuard)
	return o.Status == model.Changed || o.Status == model.Stable && !isWithheld
}

// omitsSummary reports whether to leave out the summary line of a task. That is so if the line would count no resource, or,
// with OmitsSuccess, only successes. A summary with owed refreshes or health checks is always printed.
func (t *textReport) omitsSummary(r *model.Report) bool {
	switch {
	case !r.IsTask || owedText(r)+checkCounts(r) != "":
		return false
	case r.Summary.Total == 0: // its only command starts after the lock
		return true
	case !t.OmitsSuccess || r.ExitCode != 0 || r.Undo != nil:
		return false
	}
	return r.Summary.Count[model.Changed]+r.Summary.Count[model.Stable] == r.Summary.Total
}
