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
			h.moveCall(id, now)
		}
	}
}

// hashParameters returns fingerprint.Parameters of r.
func (c *Checkout) hashParameters(r *model.Resource) map[string]string {
	if r.Signature() == nil {
		return nil
	}
	hashes := map[string]string{}
	for _, p := range r.Signature().Parameters {
		if value, isGiven := r.Origin.Call.Values[p.Name]; isGiven {
			hashes[p.Name] = c.digester.hash(p.Name + "=" + value)
		} else if p.HasLiteral {
			hashes[p.Name] = c.digester.hash(p.Name + "=" + p.Default)
		}
	}
	return hashes
}

// FollowDefaults moves the hold of a call to the call that has the same values now. An id omits the values that equal their
// default, so the id changes with a default.
func (h *Hold) FollowDefaults(c *Checkout) {
	for _, id := range h.ListChanged() {
		if !h.Release.has(id) || h.Release.Resources[id].Parameters == nil {
			continue
		}
		for n := range c.whole.Resources {
			r := &c.whole.Resources[n]
			if r.IsDerivedTask() && r.Signature().HasCall(id) && !h.HasChange(r.ID()) && c.hasValues(r, h.Release.Resources[id].Parameters) {
				h.moveCall(id, r.ID())
				break
			}
		}
	}
}

// hasValues reports whether the call r has the values of a stored fingerprint.Parameters. A parameter that stored lacks must have
// its default.
func (c *Checkout) hasValues(r *model.Resource, stored map[string]string) bool {
	now := c.hashParameters(r)
	return !slices.ContainsFunc(r.Signature().Parameters, func(p model.Parameter) bool {
		_, isGiven := r.Origin.Call.Values[p.Name]
		return (isGiven || stored[p.Name] != "") && stored[p.Name] != now[p.Name]
	})
}

// moveCall is rename for a call. The old id stays in the release, because other fingerprints may list it as a dependency.
func (h *Hold) moveCall(from, to string) {
	h.rename(from, to)
	if h.Release.has(from) {
		h.Release.Resources[to] = h.Release.Resources[from]
	}
	if at := slices.Index(h.Superseded, from); at >= 0 {
		h.Superseded[at] = to
	}
}

// rename moves a held change to another id.
func (h *Hold) rename(from, to string) {
	h.Changes[to], h.Undone[to] = h.Changes[from], h.Undone[from]
	delete(h.Changes, from)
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
