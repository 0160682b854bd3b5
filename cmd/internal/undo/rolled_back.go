package undo

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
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
	all = slices.DeleteFunc(all, func(h *Hold) bool { return h == nil || h.Release == nil })
	for _, h := range all {
		h.markSticky()
	}
	return all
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
	if h.FollowsLockOut() || h.FindStoppingFailure() != "" {
		return all
	}
	for _, part := range h.listToRemember() {
		if part.Release != nil {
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
	c.Digests = Digests{}
	switch {
	case h.IsSticky:
		return c.split()
	case h.HasCommand():
		// Do not remember a file separately. The fix of a command applies it again, and the health check verifies that run.
		return slices.DeleteFunc(c.split(), func(part *Hold) bool { return !part.HasCommand() })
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

// IsCheckedOut reports whether the manifest and the tracked files are those of the release that was rolled back.
func (h *Hold) IsCheckedOut(o ReviewInput) bool {
	if !o.Checkout.canCompare(h.Release) || h.lacksArtifact(o.Checkout) {
		return false
	}
	if h.IsBoundToCommit && h.hasOtherCommit(o.Checkout) {
		return false
	}
	return h.findEdit(o.Checkout) == "" && h.findOtherContent(o) == ""
}

// BindToCommit is called for a member of RolledBack that a run has deployed again on request. If the release has no inputs,
// and another commit is checked out, that commit has the fix. BindToCommit then limits h to its own commit, and returns true.
func (h *Hold) BindToCommit(c *Checkout) bool {
	h.IsBoundToCommit = h.Release.followsCommit() && h.hasOtherCommit(c)
	return h.IsBoundToCommit
}

func (h *Hold) hasOtherCommit(c *Checkout) bool {
	return slices.ContainsFunc(h.listCommands(), func(id string) bool {
		n, isDeclared := c.index[id]
		return isDeclared && differ(h.Release.Resources[id].Commit, c.fingerprintResource(n).Commit)
	})
}

// HasSources reports whether git tracks an input of the held release.
func (h *Hold) HasSources() bool { return h.Release.hasSources() }

// lacksArtifact reports whether a held resource lacks the file of a `type: file` property, and no command of the release may
// build that file in this run. The checkout then cannot deploy the release.
func (h *Hold) lacksArtifact(c *Checkout) bool {
	mayBuild := func(n int) bool {
		r := &c.whole.Resources[n]
		return isCommand(r.ID()) && !r.IsGroup() && !r.IsDisabled()
	}
	return slices.ContainsFunc(h.ListChanged(), func(id string) bool {
		n, isDeclared := c.index[id]
		return isDeclared && lacksProjectFile(c.whole, n) && !slices.ContainsFunc(c.listRelease(id), mayBuild)
	})
}

// canCompare reports whether a release was stored with the state's current HMAC key.
func (c *Checkout) canCompare(stored *Release) bool {
	if stored == nil {
		return false
	}
	for _, f := range stored.Resources {
		if hash := cmp.Or(f.Unevaluated, f.Values); len(hash) > tagLength && hash[:tagLength] == c.digester.tag {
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

// ListDeployed returns the sorted ids of the held commands, or of all held resources if no command is held.
func (h *Hold) ListDeployed() []string {
	if !h.HasCommand() {
		return h.ListChanged()
	}
	return h.listCommands()
}

func (h *Hold) listCommands() []string {
	return slices.DeleteFunc(h.ListChanged(), func(id string) bool { return !isCommand(id) })
}
