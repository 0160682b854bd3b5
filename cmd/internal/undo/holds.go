package undo

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/migrate"
)

// Holds are a manifest's undo holds, one for each rolled-back run. Each ends independently.
type Holds []*Hold

// storedHolds is the file format of Holds. Run and Record are always empty; migrate.Holds recognizes the current format by them.
type storedHolds struct {
	Run    string `json:"run"`
	Record string `json:"record"`
	Holds  Holds  `json:"holds"`
}

// DecodeHolds parses the output of Encode. It returns no holds for empty or invalid input.
func DecodeHolds(text []byte) Holds {
	var stored storedHolds
	if json.Unmarshal(migrate.Holds(text), &stored) != nil {
		return nil
	}
	holds := slices.DeleteFunc(stored.Holds, func(h *Hold) bool { return h == nil || h.isEmpty() })
	for n, h := range holds {
		h.OverlapsEarlierHold = h.OverlapsEarlierHold || n > 0 // holds are stored in the order of creation
		h.markSticky()
	}
	return holds
}

// Encode serializes the holds as JSON. It returns nil if nothing is held.
func (hs Holds) Encode() []byte {
	stored := storedHolds{Holds: slices.DeleteFunc(slices.Clone(hs), (*Hold).isEmpty)}
	if len(stored.Holds) == 0 {
		return nil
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
	for _, h := range hs {
		if h.belongsWith(further) {
			further = h.join(further)
		} else {
			all = append(all, h)
		}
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
