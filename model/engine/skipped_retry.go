package engine

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
)

// findFailedAttempt returns the run in which the last attempt of command n failed, if this walk has a subscriber to which
// the command still owes a refresh. Otherwise it returns "". So a command that the user has completed by hand gets the
// note of noteSkippedRetry only until its subscribers have run.
func (w *walk) findFailedAttempt(n int) string {
	memory, r := &w.plan.Memory, &w.m.Resources[n]
	if len(memory.FailedIn) == 0 || !r.Footprint.MayLeavePartialOutput {
		return ""
	}
	run := cmp.Or(memory.FailedIn[r.ID()], memory.FailedIn[r.AliasID()])
	if run == "" {
		return ""
	}
	isOwedByCommand := func(owed model.OwedRefresh) bool {
		return owed.By != "" && !owed.IsCleanup && (owed.By == r.ID() || owed.By == r.AliasID())
	}
	for _, d := range w.nodes[n].downstream {
		if subscriber := &w.m.Resources[d]; subscriber.Off == "" && slices.ContainsFunc(memory.OwedTo(subscriber), isOwedByCommand) {
			return run
		}
	}
	return ""
}

// noteSkippedRetry adds a note to the result of a check if a guard skips a command whose last attempt failed. The guard may
// be satisfied by an incomplete file of that attempt, which the subscribers would then use.
func (t *Task) noteSkippedRetry(o *model.Result) {
	if t.failedIn == "" || !model.HasCause(o.Causes, model.CauseGuard) {
		return
	}
	action := fmt.Sprintf("to run it again, apply with --refresh %s", shelltext.Quote(t.ID))
	if t.Resource.OnRefresh == model.RefreshChecks { // the guard would skip that refresh too
		action = "to run it again, remove what that attempt left, and apply"
	}
	note := fmt.Sprintf("it did not succeed in run %s, and a guard now skips it, so its subscribers may get an incomplete result; %s",
		t.failedIn, action)
	o.Notes, o.Once = append(o.Notes, note), append(o.Once, note)
}
