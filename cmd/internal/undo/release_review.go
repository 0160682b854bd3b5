package undo

import (
	"cmp"
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// This file compares a hold's release with the checkout.

// reviewRelease is Review for a hold with EndsByRelease. If only some of its releases differ, it removes their resources from the
// hold, and returns "".
func (h *Hold) reviewRelease(o ReviewInput) (reason string) {
	c := o.Checkout
	if len(h.Inputs) > 0 {
		h.CompleteRelease(c, nil)
	}
	if reason = h.findRetryReason(c); reason != "" {
		return reason
	}
	reason = h.dropDiffering(o)
	if h.isEmpty() {
		return reason
	}
	// Remove a dependency whose content differs, such as a file with a job's token. Its dependents stay held.
	maps.DeleteFunc(h.Changes, func(id, _ string) bool { return o.IsSelected(id) && h.hasOtherContent(c, id) })
	h.lacksGit = h.HasCommand() && !c.readSums().IsInGit()
	return ""
}

// dropDiffering removes from the hold each release that differs from the checkout, and returns the first difference.
func (h *Hold) dropDiffering(o ReviewInput) (reason string) {
	var heldCommands []*Hold                 // the unchanged releases with a command
	var leavingFiles, unchangedFiles []*Hold // the releases without a command
	isEdited := false
	for _, part := range h.split() {
		edit := cmp.Or(part.findEdit(o.Checkout), part.findOtherVersion(o), part.findRetriedDependent(o))
		difference := cmp.Or(edit, part.findOtherContent(o))
		switch {
		case part.HasCommand() && difference == "":
			heldCommands = append(heldCommands, part)
		case part.HasCommand():
			h.drop(part, nil)
			isEdited = true
		case difference == "":
			unchangedFiles = append(unchangedFiles, part)
		default:
			leavingFiles, isEdited = append(leavingFiles, part), isEdited || edit != ""
		}
		reason = cmp.Or(reason, difference)
	}
	if isEdited { // the fix may need the files and the removals that were rolled back with it
		leavingFiles = append(leavingFiles, unchangedFiles...)
		clear(h.Removals)
	}
	for _, part := range leavingFiles {
		h.drop(part, heldCommands)
	}
	return reason
}

// drop removes the resources of part from h, except those that also belong to a hold in kept.
func (h *Hold) drop(part *Hold, kept []*Hold) {
	for id := range part.Changes {
		if !slices.ContainsFunc(kept, func(other *Hold) bool { return other.HasChange(id) }) {
			delete(h.Changes, id)
		}
	}
}

// CompleteRelease updates the release of a hold that stays after a run. now is a result of Digester.HashInputs, and may be nil.
// If the release lacks a digest, CompleteRelease takes it from the checkout, so that the next edit can end the hold.
func (h *Hold) CompleteRelease(c *Checkout, now TrackedInputs) {
	if held := h.ListChanged(); !c.waitsForFact(held) {
		present := c.Fingerprint(held...)
		for key := range present.Inputs {
			if len(h.Inputs[key]) > 0 {
				present.Inputs[key] = h.Inputs[key]
			}
		}
		if !c.canCompare(h.Release) {
			h.Release = nil
		}
		if h.hasWholeRelease() { // a dependency that was added since is a difference
			maps.DeleteFunc(present.Resources, func(id string, _ fingerprint) bool { return !h.Release.has(id) })
		}
		h.Release, h.Inputs = h.Release.withMissingFrom(present), nil
	}
	h.Release = h.Release.withInputDigests(now)
	h.Cause = h.Cause.withScripts(c)
}

// hasWholeRelease reports whether h.Release has every held resource.
func (h *Hold) hasWholeRelease() bool {
	return h.Release != nil && !slices.ContainsFunc(h.ListChanged(), func(id string) bool { return !h.Release.has(id) })
}

// findRetryReason says why the whole hold ends: `again` was increased, the failed health check differs, or a resource whose
// removal was rolled back is declared again.
func (h *Hold) findRetryReason(c *Checkout) string {
	if c.whole.Again > h.Cause.Again {
		return againIncreased
	}
	for _, id := range slices.Sorted(maps.Keys(h.Cause.Checks)) {
		switch check := findCheck(c.whole, id); {
		case check == nil && !slices.ContainsFunc(c.whole.Resources, isUndecided):
			return id + " was deleted or turned off"
		case check == nil:
		case h.Cause.isEdited(check, c):
			return id + " has changed"
		}
	}
	return h.findRedeclared(c)
}

// isUndecided reports whether an unread fact decides if r exists, and so perhaps if a health check beside it exists.
func isUndecided(r model.Resource) bool {
	waiting, waits := r.Spec.(*model.Waiting)
	return waits && waiting.Decides
}

// findEdit says how the manifest or a tracked input makes the checked-out release differ from the rolled-back one, or returns "".
func (h *Hold) findEdit(c *Checkout) string {
	held := h.ListChanged()
	for _, id := range held {
		if n, isDeclared := c.index[id]; isDeclared && c.whole.Resources[n].IsDisabled() || !isDeclared && !c.mayBeUnnamed(id) {
			return id + " was deleted or turned off"
		}
	}
	if !h.hasWholeRelease() { // see CompleteRelease
		return ""
	}
	return cmp.Or(c.findDifference(h.Release, held), h.findLikelyFix(c))
}

// findOtherContent names a root (see listRoots) that has another command line or content, or returns "".
func (h *Hold) findOtherContent(o ReviewInput) string {
	for _, id := range h.listRoots() {
		if o.IsSelected(id) && h.hasOtherContent(o.Checkout, id) {
			return id + differentChange
		}
	}
	return ""
}

// hasOtherContent reports whether the held resource id has another command line or content. Only in this way can a secret,
// `env.` or a fact make its release differ.
func (h *Hold) hasOtherContent(c *Checkout, id string) bool {
	n, isDeclared := c.index[id]
	if !isDeclared || !h.Release.has(id) {
		return false
	}
	before, now := h.Release.Resources[id], c.fingerprintResource(n)
	if isCommand(id) {
		return differ(before.Command, now.Command)
	}
	return differ(before.Values, now.Values)
}

// describeTerms says which fix ends the hold.
func (h *Hold) describeTerms() model.HoldTerms {
	terms := model.HoldTerms{NeedsTask: h.NeedsTask}
	if !h.FollowsLockOut() {
		terms.Rule = model.HoldRelease
	}
	if h.EndsByRelease() && h.HasCommand() {
		terms.LacksSources = h.lacksGit || !h.Release.hasSources() && !h.Release.followsCommit()
	}
	return terms
}

// HasCommand reports whether a command is held.
func (h *Hold) HasCommand() bool { return slices.ContainsFunc(h.ListChanged(), isCommand) }
