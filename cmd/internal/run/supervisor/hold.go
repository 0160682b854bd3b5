package supervisor

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/run/lockout/guessed"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/cmd/internal/run/walk"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// A hold keeps a run from repeating what was undone. review decides before the walk whether it is in force or
// lifted. skip tells the walk what to skip. After the walk, keep says whether later runs still need it.

// holdState is one hold of the state, and what it means for this run.
type holdState struct {
	found     *undo.Hold      // as the state has it
	stored    *undo.Hold      // as this run has brought it up to date
	isInForce bool            // else it is lifted for this run
	ending    string          // why it is lifted, as a clause for a message
	isUnsure  bool            // see undo.Edits.IsUnknown
	unseen    *guessed.Unseen // nil unless this run might not notice its lock-out; it also holds when that is lifted

	mu       sync.Mutex
	removals map[dueRemoval]bool
	skipped  []string // the ids of the held resources and removals that the walk has come to
}

// dueRemoval is what NoteRemoval has found. A purge is noted in each walk.
type dueRemoval struct {
	id   string
	kind guessed.Removal
}

// review decides whether one of the holds of the state is in force.
func (s *Supervisor) review(ctx context.Context, found *undo.Hold, all undo.Holds) *holdState {
	stored := found.Clone()
	h := &holdState{found: found, stored: stored, removals: map[dueRemoval]bool{}}
	unseen := s.logins.FindUnseen(stored)
	if unseen == nil && !stored.HoldsFor(s.run.Selection) {
		h.ending = "this run selects other resources than the undone run"
		return h
	}
	if s.run.Again {
		selected := s.run.Project.Manifest.ListIDs()
		maps.DeleteFunc(stored.Changes, func(id, _ string) bool { return selected[id] })
	} else {
		h.unseen = unseen
	}
	undo.Locate(s.run.State()).CompleteRunning(stored)
	outlook := s.planHeld(ctx, h)
	h.isUnsure = outlook.Edits.IsUnknown && h.unseen == nil
	outlook.Holds = all
	if changes := h.listUnseenChanges(ctx, outlook.Planned); changes != nil {
		stored.Changes = changes
		h.isInForce = true
	} else {
		h.ending = stored.Review(outlook)
		h.isInForce = h.ending == ""
	}
	if len(outlook.Planned) > 0 {
		_ = s.run.LoadAgain(ctx) // it was valid a moment ago, and stays as it is otherwise
	}
	return h
}

func (h *holdState) listUnseenChanges(ctx context.Context, planned []model.Result) map[string]string {
	if h.unseen == nil {
		return nil
	}
	return h.unseen.ListHeld(ctx, planned)
}

// planHeld plans the resources that tell whether the hold ends.
func (s *Supervisor) planHeld(ctx context.Context, h *holdState) undo.Outlook {
	project, stored := s.run.Project, h.stored
	var owners []string
	if h.unseen != nil {
		owners = h.unseen.ListOwners(project.Whole)
	}
	edits := stored.FindEdits(project.Whole, s.digester())
	preview := func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		mayCloseLogin := h.unseen != nil && len(t.Resource.Objects) > 0 // also after an update of a role
		if !mayCloseLogin && !stored.IsWorthPlanning(edits, t.Resource) {
			return model.Result{ID: t.ID, Status: model.Stable}, nil
		}
		if schedule.Purges(t.Resource) { // a purge is held as a removal
			t.Ask.Owner = func(model.Object) string { return t.ID }
		}
		t.Ask.NeedsReversal = true
		return engine.Preview(ctx, t)
	}
	part := stored.Select(project.Whole, owners...)
	plan := &model.Plan{Manifest: part, Whole: project.Whole, Memory: *s.run.Memory}
	planned := walk.Foresee(ctx, plan, engine.Options{Act: preview, SkipGuards: s.run.SkipGuards})
	return undo.Outlook{
		Whole: project.Whole, Part: part, Planned: planned, Edits: edits, IsComplete: len(project.Facts.Unread) == 0, Sight: s.logins.Sight(),
	}
}

// noteRemoval remembers whether the hold concerns a due removal. Only its check names its objects.
func (h *holdState) noteRemoval(ctx context.Context, left model.Object, checked *model.Result) {
	kind := guessed.OtherRemoval
	switch {
	case h.stored.Concerns(checked):
		kind = guessed.RepeatsRemoval
	case h.unseen != nil:
		kind = h.unseen.JudgeRemoval(ctx, left, checked, h.isInForce)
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

// skip returns why a resource or a removal is skipped, or "".
func (h *holdState) skip(r *model.Resource) string {
	if !h.isInForce && h.unseen == nil {
		return ""
	}
	switch id := r.ID(); {
	case h.isNoted(id, guessed.LeaversRemoval):
		return ""
	case h.isHeld(r):
		h.noteSkipped(id)
		if h.stored.IsOfFailure {
			return "it would repeat a change that has failed"
		}
		return "it would repeat a change that was undone"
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
		return h.wasUndone(r.ID())
	}
	return h.isInForce && h.stored.HasChange(r.ID())
}

func (h *holdState) noteSkipped(id string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !slices.Contains(h.skipped, id) {
		h.skipped = append(h.skipped, id)
	}
}

// delaysRemoval reports whether a removal that is not held itself has to wait.
func (h *holdState) delaysRemoval(r *model.Resource) bool {
	if h.isInForce && len(h.stored.Changes) > 0 { // a skipped resource may be its successor
		return true
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return schedule.Purges(r) && len(h.skipped) > 0 // a purge follows the removals in its directory
}

// wasUndone reports whether a removal is held.
func (h *holdState) wasUndone(id string) bool {
	if h.unseen != nil {
		return h.stored.HasRemoval(id) || h.isNoted(id, guessed.RepeatsRemoval)
	}
	return h.isInForce && h.stored.HasRemoval(id)
}

// keep returns the hold for later runs, or nil when it has ended.
func (s *Supervisor) keep(h *holdState) *undo.Hold {
	switch {
	case h.unseen != nil: // only a run that would notice the lock-out may end it
		return h.found
	case s.isLiftedInVain(h):
		return h.found
	case !h.isInForce || s.hasNothingLeftToHold(h):
		return nil
	}
	return h.stored
}

// isLiftedInVain reports whether the hold of a lock-out is lifted, but the run has not come to all of it. It then
// has to stay for the runs that see less.
func (s *Supervisor) isLiftedInVain(h *holdState) bool {
	if h.isInForce || !h.stored.Escapes(undo.SeesFiles) {
		return false
	}
	return s.hasMissedChange(h) || s.hasMissedRemoval(h)
}

func (s *Supervisor) hasMissedChange(h *holdState) bool {
	declared := s.run.Project.Whole.ListIDs()
	return slices.ContainsFunc(h.stored.ListChanged(), func(id string) bool {
		if !declared[id] { // its object may be left to prune
			return !s.run.Selection.SelectsAll()
		}
		o := s.run.FindResult(id)
		return o == nil || o.Blocks()
	})
}

// hasMissedRemoval also reports a change of a held object under another id that has not succeeded.
func (s *Supervisor) hasMissedRemoval(h *holdState) bool {
	if len(h.stored.Removals) > 0 && !s.run.Selection.SelectsAll() {
		return true
	}
	return slices.ContainsFunc(s.run.Walked.Results, func(o model.Result) bool {
		return o.Blocks() && (h.isNoted(o.ID, guessed.RepeatsRemoval) || h.stored.Concerns(&o))
	})
}

// hasNothingLeftToHold reports whether a whole apply has succeeded under a hold of removals, and none of them was due.
func (s *Supervisor) hasNothingLeftToHold(h *holdState) bool {
	if len(h.skipped) > 0 || len(h.stored.Changes) > 0 {
		return false
	}
	blocks := func(o model.Result) bool { return o.Blocks() }
	return s.run.Selection.SelectsAll() && !slices.ContainsFunc(s.run.Walked.Results, blocks)
}
