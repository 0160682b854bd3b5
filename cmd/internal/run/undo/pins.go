package undo

import (
	"cmp"
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// A change that cannot be undone pins its own resource, and all that is upstream or downstream of that.
// A command that has run also pins the resources that it names in pins, and no others for them.

// findLasting returns what of a step cannot be undone, or "".
func (r *Record) findLasting(s *step) string {
	lasting := s.Lasting
	for _, n := range s.Items {
		lasting = cmp.Or(lasting, r.items[n].Former.Lasting)
	}
	return lasting
}

// isPinning reports whether a step has made a change that cannot be undone. With undo: false it pins nothing.
func (r *Record) isPinning(s *step) bool { return !s.Stays && r.findLasting(s) != "" }

// findPins returns the id of the change that pins a resource, by the id of that resource.
func (r *Record) findPins() map[string]string {
	var pinning []string
	for _, s := range r.listSteps() {
		if r.isPinning(s) {
			pinning = append(pinning, s.ID)
		}
	}
	downstream := map[string][]string{}
	for id, upstream := range r.edges {
		for _, on := range upstream {
			downstream[on] = append(downstream[on], id)
		}
	}
	pins := map[string]string{}
	maps.Copy(pins, r.laterPins)
	spreadPins(pins, pinning, r.edges)
	spreadPins(pins, pinning, downstream)
	for _, s := range r.listSteps() {
		for _, id := range s.Pins {
			pins[id] = cmp.Or(pins[id], s.ID)
		}
	}
	return pins
}

// spreadPins pins all that some changes reach by edges. A resource keeps its first pin.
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

// findPin returns the id of the change that pins an item, or "".
func (c *choice) findPin(cand *candidate) string {
	for _, s := range cand.owners {
		if pin := c.pins[s.ID]; pin != "" {
			return pin
		}
	}
	if cand.item.Kind == model.ObjectUnit && !cand.item.Former.IsAbsent {
		return c.findPinOfNewUnit() // the former daemon must not run beside a successor that stays
	}
	return ""
}

// namesPin reports whether a command of the record has one of some steps in its pins.
func (r *Record) namesPin(command string, pinned []*step) bool {
	return slices.ContainsFunc(r.listSteps(), func(s *step) bool {
		return s.ID == command && slices.ContainsFunc(pinned, func(p *step) bool { return slices.Contains(s.Pins, p.ID) })
	})
}

// findPinOfNewUnit returns the id of a change that pins a unit which the run has started or enabled, or "".
// While such a unit is kept, the undo starts no former unit.
func (c *choice) findPinOfNewUnit() string {
	for n, it := range c.record.items {
		isNewUnit := it.Kind == model.ObjectUnit && it.Former.IsAbsent && !it.isRefresh()
		if isNewUnit && c.isChanged(n) && c.pins[it.ID] != "" {
			return c.pins[it.ID]
		}
	}
	return ""
}

// isChanged reports whether a step may have changed an item.
func (c *choice) isChanged(n int) bool {
	return len(c.owners[n]) > 0 && !c.record.items[n].isUnchanged()
}

// coversPins reports whether the record pins all that another one does.
func (r *Record) coversPins(other *Record) bool {
	own := r.findPins()
	for id, pin := range other.findPins() {
		if own[id] == "" && id != pin {
			return false
		}
	}
	return true
}
