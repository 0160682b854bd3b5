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
			h.rename(id, now)
		}
	}
}

// hashUsedDefaults returns fingerprint.Parameters of r.
func (c *Checkout) hashUsedDefaults(r *model.Resource) map[string]string {
	if r.Signature() == nil {
		return nil
	}
	hashes := map[string]string{}
	for _, p := range r.Signature().Parameters {
		if _, isGiven := r.Origin.Call.Values[p.Name]; p.HasLiteral && !isGiven {
			hashes[p.Name] = c.digester.hash(p.Name + "=" + p.Default)
		}
	}
	return hashes
}

// FollowDefaults moves the hold of a call whose default has changed since to the call that names the earlier default.
func (h *Hold) FollowDefaults(c *Checkout) {
	for _, id := range h.ListChanged() {
		if !h.Release.has(id) || h.Release.Resources[id].Parameters == nil {
			continue
		}
		for n := range c.whole.Resources {
			r := &c.whole.Resources[n]
			if !h.HasChange(r.ID()) && r.IsDerivedTask() && c.findEarlierID(r, h.Release.Resources[id].Parameters) == id {
				h.rename(id, r.ID())
				break
			}
		}
	}
}

// findEarlierID returns the id that the call r had while its task had these defaults; see fingerprint.Parameters.
func (c *Checkout) findEarlierID(r *model.Resource, defaults map[string]string) string {
	earlier := *r.Signature()
	earlier.Parameters = slices.Clone(earlier.Parameters)
	for i, p := range earlier.Parameters {
		if value, isGiven := r.Origin.Call.Values[p.Name]; isGiven && defaults[p.Name] == c.digester.hash(p.Name+"="+value) {
			earlier.Parameters[i].Default, earlier.Parameters[i].HasLiteral = value, true
		}
	}
	return earlier.UpdateID(r.ID())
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
