package undo

import (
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

// ReviewRelease is Review for a hold with EndsByRelease. isSelected reports whether the run may apply a resource.
//
// A hold from before the key was added lacks some digests, or all. It gets those of the checkout, so that it continues.
func (h *Hold) ReviewRelease(c *Checkout, isSelected func(id string) bool) (reason string) {
	if h.Release == nil && len(h.Inputs) > 0 { // settle 0.10 has stored only the inputs
		h.Release = c.Fingerprint(h.ListChanged()...)
		for key, now := range h.Release.Inputs {
			if h.Release.Inputs[key] = h.Inputs[key]; len(h.Inputs[key]) == 0 {
				h.Release.Inputs[key] = now
			}
		}
	}
	if reason = h.findRetryReason(c); reason != "" {
		return reason
	}
	if reason = h.findOtherRelease(c, isSelected); reason != "" {
		return reason
	}
	h.lacksGit = len(c.sums) == 0
	maps.DeleteFunc(h.Changes, func(id, _ string) bool { return isSelected(id) && h.hasOtherContent(c, id) })
	if !slices.ContainsFunc(c.listRelease(h.ListChanged()...), func(n int) bool { return isWaiting(&c.whole.Resources[n]) }) {
		h.Release = h.Release.withMissingFrom(c.Fingerprint(h.ListChanged()...))
	}
	return ""
}

// findRetryReason says why the same release may be tried again: `again` was increased, or the failed health check differs.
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
	return ""
}

// isUndecided reports whether an unread fact decides if r exists, and so perhaps if a health check beside it exists.
func isUndecided(r model.Resource) bool {
	waiting, waits := r.Spec.(*model.Waiting)
	return waits && waiting.Decides
}

// findOtherRelease says how the checked-out release differs from the rolled-back one, or returns "".
func (h *Hold) findOtherRelease(c *Checkout, isSelected func(id string) bool) string {
	for _, id := range slices.Sorted(maps.Keys(h.Removals)) {
		if n, isDeclared := c.index[id]; isDeclared && h.Removals[id] && !c.whole.Resources[n].IsDisabled() {
			return id + " is declared again"
		}
	}
	held := h.ListChanged()
	for _, id := range held {
		if n, isDeclared := c.index[id]; isDeclared && c.whole.Resources[n].IsDisabled() || !isDeclared && !c.mayBeUnnamed(id) {
			return id + " was deleted or turned off"
		}
	}
	if h.Release == nil {
		return ""
	}
	if reason := c.findDifference(h.Release, held, func(f fingerprint) string { return f.Unevaluated }); reason != "" {
		return reason
	}
	for _, id := range h.listDeployments(c) {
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

// listDeployments returns the held commands on which no other held command depends. If no command is held, it returns all
// held resources. Another command line or content of these ends the whole hold. Any other resource only leaves the hold, so
// that a file or a login with a job's token does not deploy the rolled-back release in every run.
func (h *Hold) listDeployments(c *Checkout) []string {
	commands := h.listCommands()
	if len(commands) == 0 {
		return h.ListChanged()
	}
	isDependency := map[string]bool{}
	for _, id := range commands {
		for _, n := range c.listRelease(id) {
			other := c.whole.Resources[n].ID()
			isDependency[other] = isDependency[other] || other != id
		}
	}
	return slices.DeleteFunc(commands, func(id string) bool { return isDependency[id] })
}

// describeTerms says which fix ends the hold.
func (h *Hold) describeTerms() model.HoldTerms {
	hasSources := h.Release != nil && h.Release.HasSources && !h.lacksGit
	return model.HoldTerms{Rule: h.Rule, LacksSources: h.EndsByRelease() && h.hasCommand() && !hasSources, NeedsTask: h.NeedsTask}
}

func (h *Hold) hasCommand() bool { return slices.ContainsFunc(h.ListChanged(), isCommand) }
