package supervisor

import (
	"cmp"
	"maps"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// If a failure has stopped a command, a health check may fail only because the release is incomplete. The hold of that
// rollback must not block the complete release. It must also not let a timer repeat the incomplete release. So it blocks
// nothing until the same resource has failed again. If the held changes come before that failure and are rolled back a second
// time, the hold blocks the whole release until that resource has succeeded, and then allows one more try. If that try ends
// in the same way, the changes probably cause the failure, and get an ordinary hold.

// findStop returns the value for order.Stop.
func (s *Supervisor) findStop(order *undo.Order) undo.Stop {
	isCovered := map[string]bool{}
	for _, id := range order.Only {
		isCovered[id] = true
	}
	var stop undo.Stop
	for n := range s.run.Walked.Results {
		if o := &s.run.Walked.Results[n]; o.IsStopped && (order.Only == nil || isCovered[o.ID]) {
			stop.StoppedBy, stop.Stopped = cmp.Or(stop.StoppedBy, o.RootCause), append(stop.Stopped, o.ID)
		}
	}
	if stop.StoppedBy == "" || s.followsChange(stop.StoppedBy) {
		return undo.Stop{}
	}
	for _, h := range s.holds {
		if !s.hasRetriedDespite(h, stop.StoppedBy) {
			continue
		}
		if h.found.Cause.Stage == undo.LastRetry {
			return undo.Stop{}
		}
		stop.Stage = undo.AwaitsSuccess
	}
	return stop
}

// followsChange reports whether the failed resource or one of its dependencies has a change to roll back. The release has then
// failed its own test.
func (s *Supervisor) followsChange(failure string) bool {
	upstream := model.Selection{Only: []string{failure}}.Select(s.run.Project.Whole)
	only := slices.AppendSeq([]string{failure}, maps.Keys(upstream.ListIDs()))
	return s.run.Record().CanRestore(undo.Order{Only: only, IsAutomatic: true})
}

// hasRetriedDespite reports whether this run has repeated a change of h that was rolled back after the same failure.
func (s *Supervisor) hasRetriedDespite(h *holdState, failure string) bool {
	return h.awaited == failure && slices.ContainsFunc(s.run.Walked.Results, func(o model.Result) bool {
		return o.Acted && h.found.Concerns(&o)
	})
}

// awaitFailure suspends a hold in force that follows an incomplete run, or extends it to the stopped resources.
func (h *holdState) awaitFailure() {
	id := h.stored.FindStoppingFailure()
	if !h.isInForce || id == "" {
		return
	}
	h.awaited = id
	if h.stored.Cause.Stage != undo.AwaitsSuccess {
		h.isInForce, h.endReason = false, "that run was incomplete after the failure of "+id
		return
	}
	h.stopped = map[string]bool{}
	for _, stopped := range h.stored.Cause.Stopped {
		h.stopped[stopped] = true
	}
}

// isPartOfRelease reports whether the resource id has to wait for the held changes. If the failure recurs, it stops the
// resource anyway.
func (h *holdState) isPartOfRelease(id string) bool {
	return h.isInForce && h.stopped[id] && !h.hasFailedAgain.Load()
}

// noteResult makes each suspended hold block its resources, if o repeats the failure that the hold awaits.
func (hs *holdStates) noteResult(o *model.Result) {
	for _, h := range *hs {
		if h.awaited == o.ID && o.Blocks() {
			h.hasFailedAgain.Store(true)
		}
	}
}

// isBlocking reports whether the hold blocks its resources at this point of the walk.
func (h *holdState) isBlocking() bool { return h.isInForce || h.hasFailedAgain.Load() }

// resumeHolds keeps each suspended hold that has blocked a resource, and allows the last retry once the awaited resource
// has succeeded. Call it after the walk.
func (s *Supervisor) resumeHolds() {
	for _, h := range s.holds {
		switch {
		case h.awaited == "" || len(h.skipped) == 0:
		case h.stopped != nil && !s.run.IsPlan && s.hasStoppedFailing(h.awaited):
			cause := *h.stored.Cause // a copy, because h.found may share it
			cause.Stage, h.stored.Cause = undo.LastRetry, &cause
			s.run.Alert(h.awaited+" no longer fails, but this run had already skipped the held changes",
				"apply again; that run tries the complete release")
		default:
			h.isInForce, h.endReason = true, ""
			s.noteIncomplete(h.awaited, h.stored.Cause.Stage)
		}
	}
}

// hasStoppedFailing reports whether the resource id has succeeded in this run, or has left the manifest.
func (s *Supervisor) hasStoppedFailing(id string) bool {
	if o := s.run.FindResult(id); o != nil {
		return o.Status != model.NotReached && !o.Blocks()
	}
	return !s.run.Project.Whole.ListIDs()[id]
}

func (s *Supervisor) noteIncomplete(failure string, stage undo.StopStage) {
	advice := "correct that failure and apply; the hold then ends by itself"
	if stage == undo.AwaitsSuccess {
		advice = "correct that failure, and apply twice, or once with --again"
	}
	s.run.Alert("the rolled-back run was incomplete, because "+failure+" has failed", advice)
}
