package engine

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/model"
)

// oweForOthers returns the records that owe a refresh to the subscribers of the resources
// whose work another one is about to do. Such a resource may not be selected, or the run
// may be killed before its turn: a later run would find it stable.
func (w *walk) oweForOthers(shared *model.SharedWork) (records []model.Record) {
	if shared == nil || len(shared.For) == 0 {
		return nil
	}
	all := cmp.Or(w.plan.Whole, w.m).Resources
	for i := range all {
		r := &all[i]
		if !r.Publishes() || !slices.Contains(shared.For, r.ID()) || w.hasSucceeded(r.ID()) {
			continue
		}
		for _, id := range r.Subscribers {
			records = append(records, model.Record{Kind: model.RecordOwed, Run: w.plan.Run, ID: id, By: r.ID()})
		}
	}
	return records
}

// hasSucceeded reports whether a resource has ended as declared in this run.
func (w *walk) hasSucceeded(id string) bool {
	for i := range w.results {
		if o := &w.results[i]; o.ID == id {
			return o.Status == model.Stable || o.Status == model.Changed
		}
	}
	return false
}
