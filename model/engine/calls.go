package engine

import "github.com/settle-cm/settle/model"

// This file makes a call of a task drop the last states of the task's other calls; see model.Resource.ReplacesOtherCalls.

// noteCall records that resource n acts, or would act in a preview.
func (w *walk) noteCall(n int) {
	r := &w.m.Resources[n]
	if !r.ReplacesOtherCalls() {
		return
	}
	if w.lastCalls == nil {
		w.lastCalls = map[string]int{}
	}
	w.lastCalls[r.Signature().Task] = n
}

// findReplacingCall returns another call of the same task that has acted in this walk, or nil. The walk's memory then has an outdated
// last state for resource n.
func (w *walk) findReplacingCall(n int) *model.Resource {
	r := &w.m.Resources[n]
	if !r.ReplacesOtherCalls() {
		return nil
	}
	if last, hasActed := w.lastCalls[r.Signature().Task]; hasActed && last != n {
		return &w.m.Resources[last]
	}
	return nil
}

// dropOtherCalls adds the records that drop the last states of the other calls. Resource n is about to act, or has
// ended: parallel calls may end in another order than they have begun.
func (w *walk) dropOtherCalls(n int) {
	r := &w.m.Resources[n]
	if !r.ReplacesOtherCalls() {
		return
	}
	ids := w.plan.Memory.ListOtherCalls(r)
	if other := w.findReplacingCall(n); other != nil {
		ids = append(ids, other.ID())
	}
	for _, id := range ids {
		w.records = append(w.records, model.Record{Kind: model.RecordLastState, ID: id})
	}
	w.noteCall(n)
}
