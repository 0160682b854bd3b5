package undo

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// RolledBack has a hold for each rolled-back release, oldest first. A stored hold can end before its command has run, as when
// the fix fails its test. The hold in this list blocks the command again whenever the same release is checked out.
type RolledBack []*Hold

// maxRollbacks is the number of undo records whose releases RolledBack keeps.
const maxRollbacks = 20

// DecodeRolledBack parses the output of Encode. It returns nil for empty or invalid input.
func DecodeRolledBack(text []byte) (all RolledBack) {
	if json.Unmarshal(text, &all) != nil {
		return nil
	}
	return slices.DeleteFunc(all, func(h *Hold) bool { return h == nil || h.Release == nil })
}

// Encode serializes the holds as JSON. It returns nil if there are none.
func (all RolledBack) Encode() []byte {
	if len(all) == 0 {
		return nil
	}
	text, _ := json.Marshal(all) // cannot fail for these types
	return text
}

// add appends the releases of one rollback, as far as they can be recognized later. h is the hold of that rollback.
func (all RolledBack) add(h *Hold) RolledBack {
	if h.followsLockOut() {
		return all
	}
	for _, part := range h.listToRemember() {
		// If the restored release looks the same, the fault is in something that the fingerprint lacks.
		isRestoredEqual := part.Release != nil && part.Restored != nil && part.Restored.contains(part.Release)
		if part.Release != nil && (h.EndsByRelease() || !isRestoredEqual) {
			part.Inputs, part.Restored = nil, nil
			all = append(all, part)
		}
	}
	records := slices.Compact(Holds(all).listRecords())
	expired := records[:max(0, len(records)-maxRollbacks)]
	return slices.DeleteFunc(all, func(old *Hold) bool { return slices.Contains(expired, old.nameRecord()) })
}

// listToRemember splits the hold of a rollback into the releases for RolledBack.
func (h *Hold) listToRemember() []*Hold {
	c := h.Clone()
	if h.Rule == model.HoldRelease {
		c.Digests = Digests{}
	} else {
		maps.DeleteFunc(c.Changes, func(id, _ string) bool { return !isCommand(id) })
	}
	switch {
	case h.IsSticky:
		return c.split()
	case h.Rule == model.HoldRelease && h.hasCommand():
		// Do not remember a file separately. The fix of a command applies it again, and the health check verifies that run.
		return slices.DeleteFunc(c.split(), func(part *Hold) bool { return !part.hasCommand() })
	}
	return []*Hold{c.selectPart(c.listRoots()...)} // such a hold ends for all its resources at once
}

// Revive returns a copy of a member of RolledBack for one run. While an unread fact may still show that another release is
// checked out, the copy does not block the dependencies, because the run reaches them first.
func (h *Hold) Revive(c *Checkout) *Hold {
	revived := h.Clone()
	if roots := h.listRoots(); c.waitsForFact(roots) {
		maps.DeleteFunc(revived.Changes, func(id, _ string) bool { return !slices.Contains(roots, id) })
	}
	return revived
}

// IsCheckedOut reports whether the held resources would deploy the release that was rolled back. isSelected reports whether
// the run may apply a resource.
func (h *Hold) IsCheckedOut(c *Checkout, isSelected func(id string) bool) bool {
	if h.Rule != model.HoldRelease || !c.canCompare(h.Release) {
		return c.isSame(h.Release, h.listCommands())
	}
	return h.findEdit(c) == "" && h.findOtherContent(c, isSelected) == ""
}

// canCompare reports whether a release was stored under `hold: release`, and with the state's current HMAC key.
func (c *Checkout) canCompare(stored *Release) bool {
	if stored == nil {
		return false
	}
	for _, f := range stored.Resources {
		if len(f.Unevaluated) > tagLength && f.Unevaluated[:tagLength] == c.digester.tag {
			return true
		}
	}
	return false
}

// RaiseAgain notes that a run has used this value of the manifest's `again`, so that only a higher value retries the release.
// It reports whether h has changed.
func (h *Hold) RaiseAgain(again int) (isRaised bool) {
	if h.Cause != nil && h.Cause.Again < again {
		h.Cause = new(*h.Cause)
		h.Cause.Again, isRaised = again, true
	}
	if h.IsSticky && (h.Again == nil || *h.Again < again) {
		h.Again, isRaised = &again, true
	}
	return isRaised
}

// UsesAny reports whether one of the resources ids is part of the rolled-back release.
func (h *Hold) UsesAny(ids map[string]bool) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(h.Release.Resources)), func(id string) bool { return ids[id] })
}

// AddInputDigests adds the digests of the inputs at the end of a run to the rolled-back release. now is a result of
// Digester.HashInputs.
func (h *Hold) AddInputDigests(now TrackedInputs) { h.Release = h.Release.withInputDigests(now) }

// IsReverted reports whether the checkout has the release that an automatic rollback has restored. The health check verifies
// whatever follows, so the hold may end.
func (h *Hold) IsReverted(c *Checkout) bool {
	if !h.EndsByInputs() || h.IsSticky || h.Release == nil {
		return false
	}
	commands := h.listCommands()
	return len(commands) == len(h.Changes) && c.isSame(h.Restored, commands) && !c.isSame(h.Release, commands)
}

// ListDeployed returns the sorted ids of the held commands, or of all held resources if no command is held.
func (h *Hold) ListDeployed() []string {
	if !h.hasCommand() {
		return h.ListChanged()
	}
	return h.listCommands()
}

func (h *Hold) listCommands() []string {
	return slices.DeleteFunc(h.ListChanged(), func(id string) bool { return !isCommand(id) })
}
