package undo

import (
	"cmp"
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// To "pin" a resource is to block its rollback. An irreversible change pins its own resource, and all its dependencies and
// dependents. A command that ran also pins the resources in its `pins` property, but not their dependencies or dependents.

// findIrreversible describes the irreversible part of a step, or returns "".
func (r *Record) findIrreversible(s *step) string {
	lasting := s.Irreversible
	for _, n := range s.Items {
		lasting = cmp.Or(lasting, r.items[n].Former.Lasting)
	}
	return lasting
}

// isPinning reports whether a step made an irreversible change, which blocks the rollback of related resources. A resource
// with `undo: false` blocks nothing.
func (r *Record) isPinning(s *step) bool { return !s.HasUndoFalse && r.findIrreversible(s) != "" }

// findPins maps each resource whose rollback is blocked to the id of the change that blocks it.
func (r *Record) findPins() map[string]string {
	var pinning []string
	for _, s := range r.listSteps() {
		if r.isPinning(s) {
			pinning = append(pinning, s.ID)
		}
	}
	pins := map[string]string{}
	maps.Copy(pins, r.laterPins)
	pinRelated(pins, pinning, r.edges)
	for _, s := range r.listSteps() {
		for _, id := range s.Pins {
			pins[id] = cmp.Or(pins[id], s.ID)
		}
	}
	return pins
}

// AffectsLaterRollback reports whether the record could affect the rollback of a later run that continues it. That is
// the case if the record has something to restore or a command with `pins`, or if a restorable resource of whole
// depends on an irreversible change, as a deployment depends on a migration. Dependencies of the irreversible change
// do not count: rolling back a later run returns them to the state in which that change was made.
func (r *Record) AffectsLaterRollback(whole *model.Manifest, isRestorable func(*model.Resource) bool) bool {
	isPinning := map[string]bool{}
	for _, s := range r.listSteps() {
		if len(s.Pins) > 0 {
			return true
		}
		isPinning[s.ID] = isPinning[s.ID] || r.isPinning(s)
	}
	isPinned := make([]bool, len(whole.Resources))
	for _, n := range whole.Order {
		declared := &whole.Resources[n]
		followsPin := slices.ContainsFunc(declared.Upstream, func(e model.Edge) bool { return isPinned[e.On] })
		isPinned[n] = followsPin || isPinning[declared.ID()]
		if isPinned[n] && isRestorable(declared) {
			return true
		}
	}
	return r.canRestore()
}

// pinRelated adds the resources in pinning to pins, with all their dependencies and dependents. edges has the direct
// dependencies by id.
func pinRelated(pins map[string]string, pinning []string, edges map[string][]string) {
	downstream := map[string][]string{}
	for id, upstream := range edges {
		for _, on := range upstream {
			downstream[on] = append(downstream[on], id)
		}
	}
	spreadPins(pins, pinning, edges)
	spreadPins(pins, pinning, downstream)
}

// spreadPins adds to pins every resource that is reachable from pinning through edges. Existing entries are kept.
func spreadPins(pins map[string]string, pinning []string, edges map[string][]string) {
	seen := map[string]bool{}
	for _, pin := range pinning {
		for open := []string{pin}; len(open) > 0; open = open[1:] {
			id := open[0]
			if seen[id] {
				continue
			}
			seen[id] = true
			pins[id] = cmp.Or(pins[id], pin)
			open = append(open, edges[id]...)
		}
	}
}

// findPin returns the id of the change that blocks restoring an item, or "".
func (c *choice) findPin(cand *candidate) string {
	for _, s := range cand.owners {
		if pin := c.pins[s.ID]; pin != "" {
			return pin
		}
	}
	if cand.item.Kind == model.ObjectUnit && !cand.item.Former.IsAbsent {
		return c.findPinOfNewUnit() // the old daemon must not run beside a replacement that is kept
	}
	return ""
}

// namesPin reports whether the `pins` property of a recorded command lists any of the steps in pinned.
func (r *Record) namesPin(command string, pinned []*step) bool {
	return slices.ContainsFunc(r.listSteps(), func(s *step) bool {
		return s.ID == command && slices.ContainsFunc(pinned, func(p *step) bool { return slices.Contains(s.Pins, p.ID) })
	})
}

// findPinOfNewUnit returns the id of a change that blocks the rollback of a unit which the run started or enabled, or "".
// While such a unit is kept, the rollback starts no previous unit.
func (c *choice) findPinOfNewUnit() string {
	for n, it := range c.record.items {
		isNewUnit := it.Kind == model.ObjectUnit && it.Former.IsAbsent && !it.isRefresh()
		if isNewUnit && c.isChanged(n) && c.pins[it.ID] != "" {
			return c.pins[it.ID]
		}
	}
	return ""
}

// isChanged reports whether any step may have changed item n.
func (c *choice) isChanged(n int) bool {
	return len(c.owners[n]) > 0 && !c.record.items[n].isUnchanged()
}

// coversPins reports whether r blocks the rollback of every resource that other blocks, apart from other's irreversible
// changes themselves.
func (r *Record) coversPins(other *Record) bool {
	own := r.findPins()
	for id, pin := range other.findPins() {
		if own[id] == "" && id != pin {
			return false
		}
	}
	return true
}
