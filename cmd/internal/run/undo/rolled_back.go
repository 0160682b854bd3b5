package undo

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// RolledBack has a copy of the hold of each rolled-back release, oldest first. A hold can end before its command has run, as
// when the fix fails its test. The copy holds the command again whenever the same release is checked out.
type RolledBack []*Hold

const maxRolledBack = 20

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

// add appends a copy of the hold of one rollback, if its release can be recognized later.
func (all RolledBack) add(h *Hold) RolledBack {
	if h.Release == nil || h.isEmpty() || h.followsLockOut() {
		return all
	}
	c := h.Clone()
	c.Inputs, c.Restored, c.Removals = nil, nil, nil
	isKept := isCommand
	if h.Rule == model.HoldRelease {
		c.Digests, isKept = Digests{}, h.Uses
	}
	maps.DeleteFunc(c.Changes, func(id, _ string) bool { return !isKept(id) })
	// If the restored release looks the same, the fault is in something that the fingerprint lacks.
	if len(c.Changes) == 0 || !h.EndsByRelease() && h.hasRestoredTheSame() {
		return all
	}
	return append(all[max(0, len(all)+1-maxRolledBack):], c)
}

// IsCheckedOut reports whether the held resources would deploy the release that was rolled back. isSelected reports whether
// the run may apply a resource.
func (h *Hold) IsCheckedOut(c *Checkout, isSelected func(id string) bool) bool {
	if h.Rule != model.HoldRelease || !c.canCompare(h.Release) {
		return c.isSame(h.Release, h.listCommands())
	}
	return h.findOtherRelease(c, isSelected) == ""
}

// canCompare reports whether a release was stored under `hold: release`, and with the state's current HMAC key.
func (c *Checkout) canCompare(stored *Release) bool {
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

// Uses reports whether the resource id is part of the rolled-back release.
func (h *Hold) Uses(id string) bool { return h.Release.has(id) }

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

func (h *Hold) hasRestoredTheSame() bool { return h.Restored != nil && h.Restored.contains(h.Release) }
