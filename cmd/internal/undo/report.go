package undo

import (
	"cmp"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// reword adapts the result of rollback step n for the report, and hides possible secrets.
func (a *attempt) reword(n int, o model.Result) model.Result {
	o.Ignored = false
	it := a.record.items[a.nodes[n].item]
	if a.choice.hides(a.nodes[n].item) {
		o = hideResult(it, o)
	}
	isDue := o.Pending || o.Status == model.Changed
	switch {
	case o.Keep != "":
		o.Reason = "not undone: " + o.Keep
	case isDue && it.Former.IsAbsent && it.Kind != model.ObjectUnit:
		o.Reason = "the run created it"
	case isDue && a.manifest.Resources[n].Sensitive && !it.hasBuiltinMessages() && !it.isRefresh():
		o.Reason = cmp.Or(a.choice.quoteReasons(a.nodes[n].item), o.Reason)
	}
	if needsObjectName(a.manifest.Resources[n].Ref, it) {
		o.Reason = strings.TrimSuffix(it.String()+": "+o.Reason, ": ")
	}
	return o
}

// needsObjectName reports whether a message must name the file or account, because the resource's id does not.
func needsObjectName(ref model.Ref, it *item) bool {
	switch it.Kind {
	case model.ObjectPath:
		return ref.Name != it.Name
	case model.ObjectUser, model.ObjectGroup:
		return ref != model.Ref{Type: it.Kind, Name: it.Name}
	}
	return false
}

// report returns the rollback's report, without the results of its steps.
func (a *attempt) report() *model.UndoReport {
	report := &model.UndoReport{
		Run: a.record.Run(), Worse: a.choice.order.Worse, Stayed: slices.Clone(a.choice.stayed), Rollout: a.record.rollout,
		IsSticky: !a.choice.order.IsAutomatic,
	}
	for n, node := range a.nodes {
		it, o := a.record.items[node.item], &a.results[n]
		if a.isRestored[node.item] {
			if it.hadSecret() && o.Status != model.Stable {
				report.Secrets = append(report.Secrets, it.ID)
			}
			if a.choice.rulings[node.item].Readmits && o.Status != model.Stable {
				report.Readmitted = append(report.Readmitted, it.ID)
			}
			continue
		}
		stayed := model.Stayed{ID: it.ID, Object: it.Object, Reason: o.Keep}
		if o.Keep != "" && !slices.Contains(report.Stayed, stayed) {
			report.Stayed = append(report.Stayed, stayed)
		}
	}
	for i := range report.Stayed {
		s := &report.Stayed[i]
		s.Object.Name = a.opts.Redact(s.Object.Name)
		s.Reason = a.opts.Redact(s.Reason)
	}
	report.Outside = slices.Compact(slices.Sorted(slices.Values(a.choice.outside)))
	report.Secrets = slices.Compact(slices.Sorted(slices.Values(report.Secrets)))
	report.Readmitted = slices.Compact(slices.Sorted(slices.Values(report.Readmitted)))
	return report
}
