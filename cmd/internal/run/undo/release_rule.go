package undo

import (
	"cmp"
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// This file has the rule of `hold: release`. After a failed health check, a hold ends as soon as the release or that check
// differs. After `settle undo`, the hold is sticky; see sticky.go. The rules in lift.go do not apply.

// AdoptRule makes the hold follow the manifest's key `hold`, which may have been added since the rollback. lastAgain is the
// manifest's `again` in the last apply. The holds of a lockout and of a failed change keep their own rules.
func (h *Hold) AdoptRule(rule model.HoldRule, lastAgain *int) {
	h.Rule = ""
	if rule != model.HoldRelease || h.followsLockOut() || h.IsOfFailure {
		return
	}
	h.Rule = rule
	if h.Cause == nil && !h.IsSticky {
		h.IsSticky, h.Again = true, lastAgain
	}
}

// EndsByRelease reports whether ReviewRelease decides when the hold ends.
func (h *Hold) EndsByRelease() bool {
	return h.Rule == model.HoldRelease && !h.IsSticky && h.Cause != nil
}

// ReviewRelease is Review for a hold with EndsByRelease. If only some of its releases differ, it removes their resources from the
// hold, and returns "". isSelected reports whether the run may apply a resource.
func (h *Hold) ReviewRelease(c *Checkout, isSelected func(id string) bool) (reason string) {
	h.completeRelease(c)
	if reason = h.findRetryReason(c); reason != "" {
		return reason
	}
	reason = h.dropDiffering(c, isSelected)
	if h.isEmpty() {
		return reason
	}
	// Remove a dependency whose content differs, such as a file with a job's token. Its dependents stay held.
	maps.DeleteFunc(h.Changes, func(id, _ string) bool { return isSelected(id) && h.hasOtherContent(c, id) })
	h.lacksGit = len(c.sums) == 0
	return ""
}

// dropDiffering removes from the hold each release that differs from the checkout, and returns the first difference.
func (h *Hold) dropDiffering(c *Checkout, isSelected func(id string) bool) (reason string) {
	var heldCommands []*Hold                 // the unchanged releases with a command
	var leavingFiles, unchangedFiles []*Hold // the releases without a command
	isEdited := false
	for _, part := range h.split() {
		edit := part.findEdit(c)
		difference := cmp.Or(edit, part.findOtherContent(c, isSelected))
		switch {
		case part.hasCommand() && difference == "":
			heldCommands = append(heldCommands, part)
		case part.hasCommand():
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

// completeRelease gives a hold from before the key was added the digests that it lacks. It takes them from the checkout, so that
// the hold continues.
func (h *Hold) completeRelease(c *Checkout) {
	held := h.ListChanged()
	isComplete := c.canCompare(h.Release) && !slices.ContainsFunc(held, func(id string) bool { return !h.Release.has(id) })
	if isComplete || c.waitsForFact(held) {
		return
	}
	now := c.Fingerprint(held...)
	for key := range now.Inputs {
		if len(h.Inputs[key]) > 0 { // settle 0.10 has stored only the inputs
			now.Inputs[key] = h.Inputs[key]
		}
	}
	h.Release = h.Release.withMissingFrom(now)
}

// findRetryReason says why the whole hold ends: `again` was increased, the failed health check differs, or a resource whose
// removal was rolled back is declared again.
func (h *Hold) findRetryReason(c *Checkout) string {
	if c.whole.Again > h.Cause.Again {
		return againIncreased
	}
	for _, id := range slices.Sorted(maps.Keys(h.Cause.Checks)) {
		check, sum := findCheck(c.whole, id), h.Cause.Checks[id]
		switch {
		case check == nil && !slices.ContainsFunc(c.whole.Resources, isUndecided):
			return id + " was deleted or turned off"
		case check == nil:
		case check.Sum != "" && sum != "" && check.Sum != sum, differ(h.Cause.Unevaluated[id], c.digester.hashDigest(check.Unevaluated)):
			return id + " has changed"
		}
	}
	return h.findRedeclared(c)
}

func (h *Hold) findRedeclared(c *Checkout) string {
	for _, id := range slices.Sorted(maps.Keys(h.Removals)) {
		if n, isDeclared := c.index[id]; isDeclared && h.Removals[id] && !c.whole.Resources[n].IsDisabled() {
			return id + " is declared again"
		}
	}
	return ""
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
	if h.Release == nil {
		return ""
	}
	return c.findDifference(h.Release, held)
}

// findOtherContent names a root (see listRoots) that has another command line or content, or returns "".
func (h *Hold) findOtherContent(c *Checkout, isSelected func(id string) bool) string {
	for _, id := range h.listRoots() {
		if isSelected(id) && h.hasOtherContent(c, id) {
			return id + " would now make a different change"
		}
	}
	return ""
}

// hasOtherContent reports whether the held resource id has another command line or content. Only in this way can a secret,
// `env.` or a fact make its release differ.
func (h *Hold) hasOtherContent(c *Checkout, id string) bool {
	n, isDeclared := c.index[id]
	if !isDeclared || h.Release == nil {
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
	hasSources := h.Release.hasSources() && !h.lacksGit
	return model.HoldTerms{Rule: h.Rule, LacksSources: h.EndsByRelease() && h.hasCommand() && !hasSources, NeedsTask: h.NeedsTask}
}

func (h *Hold) hasCommand() bool { return slices.ContainsFunc(h.ListChanged(), isCommand) }
