package undo

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Holds are the holds of a state, one for each undone run. Each ends by itself.
type Holds []*Hold

// storedHolds is the file of the holds. settle 0.5 knows only one hold, and reads all of them joined.
type storedHolds struct {
	*Hold
	Holds Holds `json:"holds,omitempty"` // only if there are several
}

// DecodeHolds returns the holds of Encode.
func DecodeHolds(text []byte) Holds {
	var stored storedHolds
	if json.Unmarshal(text, &stored) != nil || stored.Hold == nil {
		return nil
	}
	if len(stored.Holds) == 0 {
		return Holds{stored.Hold}
	}
	holds := slices.DeleteFunc(stored.Holds, func(h *Hold) bool { return h == nil })
	for n, h := range holds {
		h.IsFurther = h.IsFurther || n > 0 // a new hold is appended
	}
	return holds
}

// Encode returns nil when nothing is held.
func (hs Holds) Encode() []byte {
	var stored storedHolds
	for _, h := range hs {
		if !h.isEmpty() {
			stored.Hold, stored.Holds = stored.join(h.Clone()), append(stored.Holds, h)
		}
	}
	switch len(stored.Holds) {
	case 0:
		return nil
	case 1:
		stored.Holds = nil
	}
	text, _ := json.Marshal(stored) // it has only texts, numbers and booleans
	return text
}

// Clone returns a copy that can be changed.
func (h *Hold) Clone() *Hold {
	c := *h
	c.Changes, c.Undone, c.Removals, c.Gates = map[string]string{}, map[string]string{}, map[string]bool{}, slices.Clone(h.Gates)
	maps.Copy(c.Changes, h.Changes)
	maps.Copy(c.Undone, h.Undone)
	maps.Copy(c.Removals, h.Removals)
	return &c
}

// add returns the holds with that of a further undo. It joins the holds of one run, and those of one resource.
func (hs Holds) add(further *Hold) (all Holds) {
	newest := further
	for _, h := range hs {
		if h.Record > newest.Record {
			newest = h
		}
	}
	for _, h := range hs {
		if h.belongsWith(further) {
			further = h.join(further)
		} else {
			all = append(all, h)
		}
	}
	if newest.Record > further.Record { // settle undo goes back in time, and the manifest is still that of the later run
		further.Hash, further.IsOlder = newest.Hash, true
		further.Digests = overlay(further.Digests, newest.Digests)
	}
	return append(all, further)
}

func (h *Hold) belongsWith(other *Hold) bool {
	if h.IsOfFailure {
		return false
	}
	isShared := func(id string) bool { return h.HasChange(id) || h.HasRemoval(id) }
	return h.nameRecord() == other.nameRecord() || slices.ContainsFunc(other.ListHeld(), isShared)
}

// nameRecord returns the name that the record has once it is closed.
func (h *Hold) nameRecord() string { return strings.TrimSuffix(h.Record, openSuffix) }

func (hs Holds) listRecords() (names []string) {
	for _, h := range hs {
		names = append(names, h.nameRecord())
	}
	return names
}

// HoldWholeRuns reports whether one of the holds is for a run without a selection.
func (hs Holds) HoldWholeRuns() bool {
	return slices.ContainsFunc(hs, func(h *Hold) bool { return h.HoldsFor(model.Selection{}) })
}
