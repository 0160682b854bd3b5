package undo

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Holds are a manifest's undo holds, one for each rolled-back run. Each ends independently.
type Holds []*Hold

// storedHolds is the file format of Holds. The embedded Hold merges all holds for settle 0.5, which supports only one.
type storedHolds struct {
	*Hold
	Holds Holds `json:"holds,omitempty"` // set only if there are several
}

// DecodeHolds parses the output of Encode. It returns nil for empty or invalid input.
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
		h.OverlapsEarlierHold = h.OverlapsEarlierHold || n > 0 // holds are stored in the order of creation
	}
	return holds
}

// Encode serializes the holds as JSON. It returns nil if nothing is held.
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
	text, _ := json.Marshal(stored) // cannot fail for these types
	return text
}

// Clone returns a copy of h whose Changes, Undone, Removals and LoginObjects can be modified independently.
func (h *Hold) Clone() *Hold {
	c := *h
	c.Changes, c.Undone, c.Removals, c.LoginObjects = map[string]string{}, map[string]string{}, map[string]bool{}, slices.Clone(h.LoginObjects)
	maps.Copy(c.Changes, h.Changes)
	maps.Copy(c.Undone, h.Undone)
	maps.Copy(c.Removals, h.Removals)
	return &c
}

// add appends the hold of a new rollback. Existing holds for the same record, or with a resource in common, are merged into
// it.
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
	if newest.Record > further.Record { // an older run was rolled back, but the manifest is still the newer run's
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

// nameRecord returns the name of the hold's undo record, without openSuffix.
func (h *Hold) nameRecord() string { return strings.TrimSuffix(h.Record, openSuffix) }

func (hs Holds) listRecords() (names []string) {
	for _, h := range hs {
		names = append(names, h.nameRecord())
	}
	return names
}

// ApplyToFullRuns reports whether any of the holds applies to an unfiltered run.
func (hs Holds) ApplyToFullRuns() bool {
	return slices.ContainsFunc(hs, func(h *Hold) bool { return h.AppliesTo(model.Selection{}) })
}
