package undo

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
)

// Hold blocks later runs from reapplying rolled-back changes. An apply skips the held resources, and prunes nothing. See
// review.go for when a hold ends.
type Hold struct {
	Run    string `json:"run"`
	Record string `json:"record"` // the undo record's name, which sorts chronologically
	// Digests fingerprint the manifest of the rolled-back run. They are zero if unknown.
	Digests Digests `json:"digests,omitzero"`
	// Running lists the ids of the services that were running before the rolled-back run.
	Running []string `json:"running,omitempty"`
	// Changes maps each held resource to the fingerprint of its change (see sumChange). The value is "" if the rollback did
	// not restore the exact previous state. The next run fills it in.
	Changes  map[string]string `json:"changes,omitempty"`
	Removals map[string]bool   `json:"removals,omitempty"` // held removals by id; true if the resource was no longer declared
	// Undone has the fingerprints of the changes as originally made. If Changes has "", a match means the same change, but
	// a mismatch proves nothing.
	Undone map[string]string `json:"undone,omitempty"`
	Cause  *Cause            `json:"cause,omitempty"`
	// Inputs is set only in an old hold; see package migrate. CompleteRelease moves it to Release.Inputs.
	Inputs TrackedInputs `json:"tracked_inputs,omitempty"`

	// Release is the rolled-back release of the held resources. It is incomplete after a killed run and in the hold of an
	// earlier version of settle; see CompleteRelease.
	Release   *Release `json:"release,omitempty"`
	NeedsTask bool     `json:"needs_task,omitempty"` // a held command has `on_request`
	lacksGit  bool     // reviewRelease could not compare the inputs in this run

	// Superseded lists each held call of a task with `vars` if a later call of that task has succeeded; see calls.go.
	Superseded []string `json:"superseded,omitempty"`

	// IsSticky is set if `settle undo` has made the rollback. No edit ends such a hold; see sticky.go.
	IsSticky bool `json:"sticky,omitempty"`
	// Again is the manifest's `again` in the last apply before a sticky rollback. An unsuccessful retry raises it to that
	// run's value. If it is nil, FillAgain sets it.
	Again *int `json:"again,omitempty"`

	// IsBoundToCommit is set in RolledBack if only its commit identifies the release; see BindToCommit.
	IsBoundToCommit bool `json:"by_commit,omitempty"`

	IsOfLockOut bool             `json:"is_of_lock_out,omitempty"`
	IsOfAccess  bool             `json:"is_of_access,omitempty"` // the `access` login test found the lockout
	Detection   LockOutDetection `json:"sight,omitempty"`        // the minimum that a run needs to detect this lockout
	// LoginObjects are the rolled-back objects that can affect logins. A run that could not detect the lockout must not change
	// them, under any resource id.
	LoginObjects []model.Object `json:"gates,omitempty"`
	// Selection is the rolled-back run's --only and tag filter. If set, the hold applies only to runs with the same filter,
	// because the change may work together with other resources.
	Selection model.Selection `json:"selection,omitzero"`

	// IsOfFailure is set if the hold blocks retrying a failed change, and nothing was rolled back. Record is then "".
	IsOfFailure bool `json:"is_of_failure,omitempty"`
	// OverlapsEarlierHold is set if another hold existed when this one began. `settle check` then reports this hold under a separate
	// fault id.
	OverlapsEarlierHold bool `json:"is_further,omitempty"`
}

// LockOutDetection is how well a run can detect that it has locked an admin out. It depends on how the run was started. A
// lockout hold can be ended only by a run with at least the detection level of the run that caused it, or with --again.
type LockOutDetection int

// The levels of lockout detection, from weakest to strongest. The numbers are stored in holds and undo records.
const (
	DetectFromConfig LockOutDetection = iota // unattended, as from a timer: it can only inspect the configuration
	DetectForCaller                          // started through sudo or in an ssh session: it can check the caller's access
	DetectByLogin                            // started from a controller over ssh: it can test a new login
)

// newHold returns a hold for the steps that were at least partly rolled back.
func (a *attempt) newHold() *Hold {
	order := &a.choice.order
	h := &Hold{
		Run: a.record.Run(), Record: filepath.Base(a.record.log.dir),
		Changes: map[string]string{}, Removals: map[string]bool{}, Undone: map[string]string{},
		IsOfLockOut: order.EndsLockOut(), Detection: order.Detection, LoginObjects: a.listLoginObjects(), Selection: order.Selection,
		Cause: newCause(order, &a.opts), IsOfAccess: order.Layer > 0,
		Digests: a.record.digests, Running: a.record.running, OverlapsEarlierHold: a.opts.FollowsHold,
	}
	if !order.OnlyRefreshes { // such a rollback has no Cause, and only joins the existing hold
		h.markSticky()
	}
	if h.Cause != nil && a.isResumed { // so that a higher `again` in the resuming apply still retries the release
		h.Cause.Again = a.record.again
	}
	if h.IsSticky {
		h.Again = a.opts.State.ReadAgain()
	}
	h.RaiseAgain(a.record.again) // the last run may have been on an older branch
	inexact := a.listInexact()
	for _, s := range a.record.listSteps() {
		returned, staying := a.countRestored(s)
		switch {
		case returned == 0, s.outcome == outcomeParents:
		case a.record.hasRepair(s): // not held: the next plan lacks the service start, which would look like a fix
		case s.IsRemoval:
			h.Removals[s.ID] = s.IsUndeclared
		default:
			isExact := staying == 0 && !slices.ContainsFunc(s.Items, func(n int) bool { return inexact[n] })
			h.NeedsTask = h.NeedsTask || s.IsOnRequest
			h.addChange(s, isExact && len(a.record.Runs) == 1)
		}
	}
	for _, id := range a.opts.WaitingRemovals {
		if len(h.Removals) > 0 { // these were deleted from the manifest together with a held resource
			h.Removals[id] = true
		}
	}
	a.noteReleases(h)
	return h
}

// NewFailureHold returns a hold that blocks retrying the failed change of r.
func NewFailureHold(run string, c *Checkout, r *model.Resource, failed *model.Result) *Hold {
	id, sum := r.ID(), sumChange(r, failed)
	return &Hold{
		Run: run, Changes: map[string]string{id: sum}, Undone: map[string]string{id: sum}, IsOfFailure: true,
		Cause: &Cause{Worse: []string{id}, Again: c.whole.Again}, Release: c.Fingerprint(id),
	}
}

// addChange adds a declared resource's change to the hold. isAsBefore means that its objects were restored exactly.
func (h *Hold) addChange(s *step, isAsBefore bool) {
	_, hasActedTwice := h.Changes[s.ID]
	followsRemoval := len(h.Removals) > 0 // the step may then plan a different change on its own
	h.Undone[s.ID] = s.Sum
	if isAsBefore && !hasActedTwice && !followsRemoval {
		h.Changes[s.ID] = s.Sum
	} else {
		h.Changes[s.ID] = ""
	}
}

// listInexact returns the items that were not restored exactly, so that the next plan shows a different change.
func (a *attempt) listInexact() map[int]bool {
	inexact := map[int]bool{}
	for n, node := range a.nodes {
		switch it := a.record.items[node.item]; it.Kind {
		case model.ObjectUser: // removing a new user leaves the home directory
			inexact[node.item] = it.Former.IsAbsent
		case model.ObjectPackage: // removal leaves dependencies; a note means another version was reinstalled
			inexact[node.item] = it.Former.IsAbsent || len(a.results[n].Notes()) > 0
		}
	}
	return inexact
}

func (a *attempt) listLoginObjects() (gates []model.Object) {
	for n, it := range a.record.items {
		if a.isRestored[n] && it.IsGate && !it.isRefresh() {
			gates = append(gates, it.Object)
		}
	}
	return gates
}

// join merges h into further, the hold of a more recent rollback, and returns further. h may be nil.
func (h *Hold) join(further *Hold) *Hold {
	if h == nil {
		return further
	}
	isNewer := h.Record > further.Record // repeated `settle undo` rolls back ever older runs
	for id, sum := range h.Undone {
		if isNewer || further.Undone[id] == "" {
			further.Undone[id] = sum
		}
	}
	if further.isEmpty() && !further.IsOfLockOut { // that rollback only retried refreshes, or restored nothing
		further.Cause = h.Cause
	} else {
		further.Cause = h.Cause.join(further.Cause)
	}
	further.joinReleases(h)
	if isNewer {
		further.Run, further.Record, further.Digests = h.Run, h.Record, h.Digests
	} else {
		further.Running = h.Running
	}
	further.NeedsTask = further.NeedsTask || h.NeedsTask
	further.OverlapsEarlierHold = further.OverlapsEarlierHold || h.OverlapsEarlierHold
	for _, id := range slices.Concat(h.ListChanged(), further.ListChanged()) {
		further.Changes[id] = ""
	}
	maps.Copy(further.Removals, h.Removals)
	further.LoginObjects = append(slices.DeleteFunc(further.LoginObjects, h.HasLoginObject), h.LoginObjects...)
	further.inheritStickiness(h)
	if h.IsOfAccess {
		further.IsOfAccess = true
	}
	if h.IsUndetectableWith(DetectFromConfig) {
		further.IsOfLockOut = true
		further.Detection = max(h.Detection, further.Detection)
	}
	if h.Selection.SelectsAll() {
		further.Selection = h.Selection
	}
	further.markSticky()
	return further
}

// joinReleases adds the release of earlier, a hold that is merged into h. The release that was deployed last takes precedence,
// because it is probably still checked out.
func (h *Hold) joinReleases(earlier *Hold) {
	if earlier.nameRecord() >= h.nameRecord() {
		h.Release = earlier.Release.withMissingFrom(h.Release)
	} else {
		h.Release = h.Release.withMissingFrom(earlier.Release)
	}
}

func (h *Hold) isEmpty() bool { return len(h.Changes)+len(h.Removals) == 0 }

// FollowsLockOut reports whether the rolled-back run had locked an admin out.
func (h *Hold) FollowsLockOut() bool { return h.IsOfLockOut || h.IsOfAccess }

// ListChanged returns the sorted ids of the held resources, without the removals.
func (h *Hold) ListChanged() []string { return slices.Sorted(maps.Keys(h.Changes)) }

// Describe converts the hold for a report. ids are the resources that it blocked.
func (h *Hold) Describe(ids []string) model.SingleHold {
	held := model.SingleHold{Run: h.Run, Resources: ids, HasFailed: h.IsOfFailure, IsSticky: h.IsSticky, HoldTerms: h.describeTerms()}
	if h.Cause != nil {
		held.Worse, held.Again = h.Cause.Worse, h.Cause.Again+1
	}
	if h.Again != nil {
		held.Again = *h.Again + 1
	}
	return held
}

// ListHeld returns the ids of the held resources, followed by the ids of the held removals.
func (h *Hold) ListHeld() []string {
	return append(h.ListChanged(), slices.DeleteFunc(slices.Sorted(maps.Keys(h.Removals)), h.HasChange)...)
}

// HasChange reports whether the hold blocks the declared resource with this id.
func (h *Hold) HasChange(id string) bool {
	_, isHeld := h.Changes[id]
	return isHeld
}

// HasRemoval reports whether the hold blocks the removal with this id.
func (h *Hold) HasRemoval(id string) bool {
	_, isHeld := h.Removals[id]
	return isHeld
}

// HasLoginObject reports whether o is a rolled-back object that can affect logins.
func (h *Hold) HasLoginObject(o model.Object) bool { return slices.Contains(h.LoginObjects, o) }

// Concerns reports whether a planned change or removal is held, or touches one of h.LoginObjects under another resource id.
func (h *Hold) Concerns(o *model.Result) bool {
	if h.HasChange(o.ID) || h.HasRemoval(o.ID) {
		return true
	}
	changesGate := func(s model.UndoTarget) bool { return s.Part != model.PartRefresh && h.HasLoginObject(s.Object) }
	return o.Reversal != nil && slices.ContainsFunc(o.Reversal.Targets, changesGate)
}

// IsUndetectableWith reports whether the hold follows a lockout that a run with the given detection level might miss.
func (h *Hold) IsUndetectableWith(sight LockOutDetection) bool {
	return h.IsOfLockOut && sight < h.Detection
}

// AppliesTo reports whether the hold applies to a run with the resource filter s.
func (h *Hold) AppliesTo(s model.Selection) bool {
	own := h.Selection
	if own.SelectsAll() {
		return true
	}
	return slices.Equal(own.Only, s.Only) && slices.Equal(own.Tags, s.Tags) && slices.Equal(own.SkipTags, s.SkipTags)
}
