package health

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// HoldAdvice tells the user how to end the undo hold of a file or another object. It suggests a fix first, because --again
// reapplies the rolled-back change.
const HoldAdvice = "correct the manifest and apply; if you have fixed the cause elsewhere, apply --again repeats the change"

// ReleaseRuleAdvice follows the first message about the hold of a command, if the manifest lacks the key `hold`.
const ReleaseRuleAdvice = "for a deployment, write hold: release at the top of the manifest; hold: edit keeps this rule, and silences this note"

// AdviseOnHold says how to end an undo hold. isTask is set after settle task, because an apply does not run a command with
// `on_request`.
func AdviseOnHold(h *model.SingleHold, isTask bool) string {
	retry := "apply --again"
	if isTask = isTask || h.NeedsTask; isTask {
		retry = "run the task with --again"
	}
	switch {
	case h.IsSticky && h.Rule == model.HoldRelease:
		return "no commit ends this hold by itself: after a fix or a revert, " + retry
	case h.IsSticky && isTask:
		return "the hold is sticky: fix the cause, then " + retry
	case h.IsSticky:
		return "the hold is sticky: apply the fix with --again; nothing is pruned until then"
	case h.LacksSources:
		return "settle tries again when the release or the check differs; git lists no inputs of the release, so a fix of the sources needs --again"
	case h.Rule == model.HoldRelease:
		return "settle tries again when the release or the check differs; if you have fixed the cause elsewhere, " + retry
	case isTask || HasCommand(h.Resources) && !h.HasFailed:
		return "fix the cause, then " + retry + ", which runs what is checked out"
	}
	return HoldAdvice
}

// HasCommand reports whether one of the ids names a command.
func HasCommand(ids []string) bool {
	return slices.ContainsFunc(ids, func(id string) bool { return strings.HasPrefix(id, "exec#") })
}
