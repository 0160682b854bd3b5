package undo

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// This file has the rules for a held call of a task with `vars`, which most loads of the manifest lack; see model.TaskCall.

// HasAbsentCall reports whether a held resource is a call with values that this load of the manifest does not name.
func (h *Hold) HasAbsentCall(whole *model.Manifest) bool {
	tasks := whole.IndexTasks()
	if tasks == nil {
		return false
	}
	declared := whole.ListIDs()
	return slices.ContainsFunc(h.ListChanged(), func(id string) bool { return !declared[id] && tasks.Find(id) != nil })
}

// followCalls gives each held call its present id; see model.Signature.UpdateID.
func (h *Hold) followCalls(tasks model.Tasks) {
	for _, id := range h.ListChanged() {
		task := tasks.Find(id)
		if task == nil {
			continue
		}
		if now := task.Signature().UpdateID(id); now != id {
			h.Changes[now], h.Undone[now] = h.Changes[id], h.Undone[id]
			delete(h.Changes, id)
		}
	}
}

// NoteSuccess records that the call r has succeeded, if another call of its task is held.
func (h *Hold) NoteSuccess(r *model.Resource) {
	for _, id := range h.ListChanged() {
		if id != r.ID() && r.Signature().HasCall(id) && !slices.Contains(h.Superseded, id) {
			h.Superseded = append(slices.Clip(h.Superseded), id)
		}
	}
}

// isSuperseded reports whether Superseded has all held resources.
func (h *Hold) isSuperseded() bool {
	isCurrent := func(id string) bool { return !slices.Contains(h.Superseded, id) }
	return !slices.ContainsFunc(h.ListHeld(), isCurrent)
}

// ListFaults returns the holds that settle status and settle check report. A superseded hold only refuses its own values.
func (hs Holds) ListFaults() Holds { return slices.DeleteFunc(slices.Clone(hs), (*Hold).isSuperseded) }
