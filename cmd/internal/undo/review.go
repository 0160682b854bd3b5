package undo

import (
	"cmp"
	"maps"
	"slices"
)

// This file has the rule for holds: what was rolled back stays held while its release is the same. A release that differs is
// tried again by itself if a health check caused the rollback, and with --again or a higher `again` if `settle undo` did.

const againIncreased = "the key again was increased"

// ReviewInput is the input of Hold.Review.
type ReviewInput struct {
	Checkout   *Checkout
	IsSelected func(id string) bool // reports whether the run may apply a resource
	Findings   Findings
	IsComplete bool // no resource depends on an unread fact
	Detection  LockOutDetection
	// EndedFailures are the holds of failed changes that end in this run.
	EndedFailures Holds
}

// Review returns the reason why the hold ends, as a message fragment. If the hold continues, Review returns "", and removes
// the resources that leave it. The caller handles --again.
//
// After the run, Supervisor.keep in supervisor/hold.go decides whether to delete an ended hold.
func (h *Hold) Review(o ReviewInput) (reason string) {
	switch {
	case h.IsRetriedBy(o.Checkout.whole):
		return againIncreased
	case h.EndsByRelease():
		reason = h.reviewRelease(o)
	case !h.IsSticky:
		reason = h.reviewLockOut(o)
	}
	switch {
	case reason != "" || h.mayNeedChange(o):
		return reason
	case len(h.Removals) > 0: // only the walk finds out whether a removal is due
		clear(h.Changes)
		return ""
	}
	return "no held resource needs a change"
}

// EndsByRelease reports whether the hold ends as soon as its release differs: after a failed health check, which then verifies
// the retry, and after a failed change.
func (h *Hold) EndsByRelease() bool { return h.Cause != nil && !h.IsSticky && !h.FollowsLockOut() }

// FindStoppingFailure returns Cause.StoppedBy, or "" if the hold does not end by its release.
func (h *Hold) FindStoppingFailure() string {
	if !h.EndsByRelease() {
		return ""
	}
	return h.Cause.StoppedBy
}

// reviewLockOut ends the hold of a lockout after any edit, if this run could detect the same lockout. The fix, such as a
// missing account, rule or `notify`, need not be part of a held release.
func (h *Hold) reviewLockOut(o ReviewInput) string {
	c := o.Checkout
	before, now := h.Digests.Manifest, c.digester.digestWithSources(c.whole)
	h.Digests.Manifest = before.fill(now)
	if h.IsUndetectableWith(o.Detection) {
		return h.findRedeclared(c)
	}
	if differ(before.Values, now.Values) || differ(before.Inputs, now.Inputs) || differ(before.Sources, now.Sources) {
		return "the manifest or one of its values has changed, which may correct the lock-out"
	}
	return cmp.Or(h.findRedeclared(c), h.findOtherVersion(o))
}

// findRedeclared names a resource whose removal was rolled back, and that is declared again, or returns "".
func (h *Hold) findRedeclared(c *Checkout) string {
	for _, id := range slices.Sorted(maps.Keys(h.Removals)) {
		if h.Removals[id] && c.isEnabled(id) {
			return id + " is declared again"
		}
	}
	return ""
}

// mayNeedChange reports whether a held resource needs a change, or whether the plan cannot rule that out.
func (h *Hold) mayNeedChange(o ReviewInput) bool {
	for id := range h.Changes {
		isGone := o.IsComplete && !o.Checkout.isEnabled(id) // a missing resource may reappear once all facts are read
		if !isGone && !o.Findings[id].isConverged {
			return true
		}
	}
	return false
}
