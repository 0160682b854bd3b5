package supervisor

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/cmd/internal/run/walk"
	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout/guessed"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// A hold blocks a run from reapplying a rolled-back change. Before the run, review decides whether the hold still applies.
// During the run, skip reports what it blocks. Afterwards, keep decides whether to store it for later runs.

// holdState is a stored undo hold and its effect on the current run.
type holdState struct {
	found     *undo.Hold          // as read from the state
	stored    *undo.Hold          // a copy that this run updates
	isInForce bool                // false if the hold does not apply to this run
	endReason string              // message fragment: why the hold does not apply
	strict    *guessed.StrictHold // extra rules if this run could not detect the lockout; independent of isInForce

	hasPassedRetry bool // see finishRetries
	isUnselected   bool // see skipsHold
	isRevived      bool // see reviveHolds

	awaited        string          // id of the failure that puts the hold back in force; see incomplete.go
	hasFailedAgain atomic.Bool     // awaited has failed in this run
	stopped        map[string]bool // ids that the failure skipped; nil unless the stage is undo.AwaitsSuccess

	mu       sync.Mutex
	removals map[dueRemoval]bool
	skipped  []string // ids of the held resources and removals skipped so far
	idle     []string // see PassIfIdle
}

func newHoldState(found *undo.Hold) *holdState {
	return &holdState{found: found, stored: found.Clone(), removals: map[dueRemoval]bool{}}
}

// dueRemoval is a pending removal and how the hold treats it. A purge is classified again in each pass.
type dueRemoval struct {
	id   string
	kind guessed.Removal
}

// review decides whether the stored hold found still applies to this run.
func (s *Supervisor) review(ctx context.Context, found *undo.Hold) *holdState {
	h := newHoldState(found)
	stored := h.stored
	unseen := s.logins.FindStrictHold(stored)
	if unseen == nil && s.skipsHold(stored) {
		h.isUnselected = true
		return h
	}
	if unseen == nil && !stored.AppliesTo(s.run.Selection) {
		h.endReason = "this run selects other resources than the undone run"
		return h
	}
	isAgain := s.isAgainFor(found)
	if isAgain {
		selected := s.run.Project.Manifest.ListIDs()
		maps.DeleteFunc(stored.Changes, func(id, _ string) bool { return selected[id] })
	} else {
		h.strict = unseen
	}
	undo.Locate(s.run.State()).CompleteRunning(stored)
	if changes := s.listStrictlyHeld(ctx, h); changes != nil {
		stored.Changes, h.isInForce = changes, true
		return h
	}
	if s.applyRule(ctx, h); !h.isInForce && isAgain {
		h.endReason = againFlagGiven
	}
	return h
}

// listStrictlyHeld plans the resources of h as far as the review needs it. If the run could not detect the lockout of h, it
// returns the changes that might repeat the lockout.
func (s *Supervisor) listStrictlyHeld(ctx context.Context, h *holdState) (changes map[string]string) {
	if !h.stored.FollowsLockOut() {
		s.planIfNeeded(ctx, h.stored)
		return nil
	}
	planned := s.planHeld(ctx, h.stored, h.strict)
	if h.strict != nil {
		changes = h.strict.ListHeld(ctx, planned)
	}
	s.loadAfterPlan(ctx, planned)
	return changes
}

// planIfNeeded adds the findings that the review of hold lacks. It plans only before the walk.
func (s *Supervisor) planIfNeeded(ctx context.Context, hold *undo.Hold) {
	if !s.hasReviewed && hold.NeedsPlan(s.findings) {
		s.loadAfterPlan(ctx, s.planHeld(ctx, hold, nil))
	}
}

// loadAfterPlan loads the manifest again, because types cache planned state.
func (s *Supervisor) loadAfterPlan(ctx context.Context, planned []model.Result) {
	if len(planned) > 0 {
		_ = s.run.LoadAgain(ctx) // on error, the manifest that was already loaded is kept
	}
}

// planHeld plans the held resources, adds the findings to s.findings, and returns the plan. strict may be nil.
func (s *Supervisor) planHeld(ctx context.Context, hold *undo.Hold, strict *guessed.StrictHold) []model.Result {
	whole := s.run.Project.Whole
	var owners []string
	if strict != nil {
		owners = strict.ListOwners(whole)
	}
	preview := func(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
		mayCloseLogin := strict != nil && len(t.Resource.Objects.Claims) > 0 // even if only a role update changed it
		if !mayCloseLogin && !hold.IsWorthPlanning(t.Resource) {
			return model.Result{ID: t.ID, Status: model.Stable}, nil
		}
		if schedule.Purges(t.Resource) { // claim every path, so that nothing is purged; purges are held as removals
			t.Ask.Owner = func(model.Object) string { return t.ID }
		}
		t.Ask.NeedsReversal = true
		return engine.Preview(ctx, t)
	}
	part := hold.Select(whole, owners...)
	plan := &model.Plan{Manifest: part, Whole: whole, Memory: *s.run.Memory}
	planned := walk.Predict(ctx, plan, engine.Options{Act: preview, SkipGuards: s.run.SkipGuards})
	hold.Assess(s.findings, whole, part, planned)
	return planned
}

// noteRemoval records how the hold treats a pending removal. The affected objects are known only from checked, the
// removal's Check result.
func (h *holdState) noteRemoval(ctx context.Context, left model.Object, checked *model.Result) {
	kind := guessed.OtherRemoval
	switch {
	case h.stored.Concerns(checked):
		kind = guessed.HeldRemoval
	case h.strict != nil:
		kind = h.strict.ClassifyRemoval(ctx, left, checked, h.isInForce)
	}
	if kind != guessed.OtherRemoval {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.removals[dueRemoval{checked.ID, kind}] = true
	}
}

func (h *holdState) isNoted(id string, kind guessed.Removal) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.removals[dueRemoval{id, kind}]
}

// skip returns the reason why the hold blocks a resource or a removal, or "".
func (h *holdState) skip(r *model.Resource) string {
	if !h.isBlocking() && !h.isUnselected && h.strict == nil {
		return ""
	}
	switch id := r.ID(); {
	case h.isNoted(id, guessed.OffboardingRemoval):
		return ""
	case h.isHeld(r):
		h.noteSkipped(id)
		if h.stored.IsSticky {
			return "it is held since settle undo"
		}
		if h.stored.IsOfFailure {
			return "it would repeat a change that has failed"
		}
		return "it would repeat a change that was undone"
	case h.isPartOfRelease(id):
		h.noteSkipped(id)
		return "it belongs to a release that was undone"
	case r.Removal && h.delaysRemoval(r):
		if h.stored.IsOfFailure {
			return "nothing is removed while a failed change is held"
		}
		return "nothing is removed while an undone change is skipped"
	}
	return ""
}

func (h *holdState) isHeld(r *model.Resource) bool {
	if r.Removal {
		return h.isRemovalHeld(r.ID())
	}
	return (h.isBlocking() || h.isUnselected) && h.stored.HasChange(r.ID()) // a fact that is read again may select more
}

func (h *holdState) noteSkipped(id string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !slices.Contains(h.skipped, id) {
		h.skipped = append(h.skipped, id)
	}
}

// delaysRemoval reports whether the hold postpones a removal that was not itself rolled back.
func (h *holdState) delaysRemoval(r *model.Resource) bool {
	if h.isBlocking() && len(h.stored.Changes) > 0 { // a skipped resource may be the object's replacement
		return true
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return schedule.Purges(r) && len(h.skipped) > 0 // a purge must run after the removals in its directory
}

// isRemovalHeld reports whether the removal with this id would repeat a rolled-back change.
func (h *holdState) isRemovalHeld(id string) bool {
	if h.strict != nil {
		return h.stored.HasRemoval(id) || h.isNoted(id, guessed.HeldRemoval)
	}
	return h.isBlocking() && h.stored.HasRemoval(id)
}

// keep returns the hold to store for later runs, or nil if the hold has ended.
func (s *Supervisor) keep(h *holdState) *undo.Hold {
	switch {
	case h.isRevived:
		return nil
	case h.isUnselected:
		return h.found
	case h.strict != nil: // only a run that could detect the lockout may end the hold
		return h.found
	case s.isRetrying(h) && !h.hasPassedRetry, s.isKeptByDependent(h):
		return s.keepRetried(h)
	case s.isLiftedButUnapplied(h):
		return h.found
	case !h.isInForce || s.hasNothingLeftToHold(h):
		return s.keepUnselected(h)
	}
	if rest := s.keepUnselected(h); rest != nil { // Review may have dropped some of them
		maps.Copy(h.stored.Changes, rest.Changes)
	}
	return h.stored
}

// isLiftedButUnapplied reports whether this run was allowed to retry changes that had locked an admin out, but did not apply all
// of them. Their hold then stays on disk, so that a later run that cannot test the login does not apply them.
func (s *Supervisor) isLiftedButUnapplied(h *holdState) bool {
	return !h.isInForce && h.stored.IsUndetectableWith(undo.DetectFromConfig) && s.isPartlyUnapplied(h)
}

// isPartlyUnapplied reports whether this run may have left out a change or a removal of h.
func (s *Supervisor) isPartlyUnapplied(h *holdState) bool {
	return s.hasMissedChange(h) || s.hasMissedRemoval(h)
}

func (s *Supervisor) hasMissedChange(h *holdState) bool {
	declared := s.run.Project.Whole.ListIDs()
	return slices.ContainsFunc(h.stored.ListChanged(), func(id string) bool {
		if !declared[id] { // no longer declared; a filtered run does not prune its object
			return !s.run.Selection.SelectsAll()
		}
		o := s.run.FindResult(id)
		return o == nil || o.Blocks()
	})
}

// hasMissedRemoval reports whether a held removal may not have run: the run was filtered, or a change to a held object,
// under any resource id, failed or was skipped.
func (s *Supervisor) hasMissedRemoval(h *holdState) bool {
	if len(h.stored.Removals) > 0 && !s.run.Selection.SelectsAll() {
		return true
	}
	return slices.ContainsFunc(s.run.Walked.Results, func(o model.Result) bool {
		return o.Blocks() && (h.isNoted(o.ID, guessed.HeldRemoval) || h.stored.Concerns(&o))
	})
}

// hasNothingLeftToHold reports whether the hold is obsolete: it blocks only removals, and an unfiltered apply succeeded
// without needing any of them.
func (s *Supervisor) hasNothingLeftToHold(h *holdState) bool {
	if len(h.skipped) > 0 || len(h.stored.Changes) > 0 {
		return false
	}
	blocks := func(o model.Result) bool { return o.Blocks() }
	return s.run.Selection.SelectsAll() && !slices.ContainsFunc(s.run.Walked.Results, blocks)
}
