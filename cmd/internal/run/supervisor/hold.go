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

// A hold keeps a run from repeating what was undone. findHold decides before the walk whether it is in force or
// lifted. Hold tells the walk what to skip. saveHold deletes it after the walk, unless later runs still need it.

// holdState is the hold of the state, and what it means for this run.
type holdState struct {
	stored    *undo.Hold      // nil without one, and for a whole apply with --again
	isInForce bool            // else it is lifted for this run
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

func (h *holdState) isOfLockOut() bool { return h.stored != nil && h.stored.IsOfLockOut }

// findHold reads the hold, and decides whether it is in force.
func (s *Supervisor) findHold(ctx context.Context) {
	stored := undo.DecodeHold(s.opts.State.ReadHold())
	liftsAll := s.opts.Again && s.opts.Selection.SelectsAll()
	if stored == nil || liftsAll {
		return
	}
	s.hold.stored = stored
	s.hold.removals = map[dueRemoval]bool{}
	unseen := s.logins.FindUnseen(stored)
	if unseen == nil && !stored.HoldsFor(s.opts.Selection) {
		return
	}
	if s.opts.Again {
		selected := s.opts.Project().Selected.ListIDs()
		maps.DeleteFunc(stored.Changes, func(id, _ string) bool { return selected[id] })
	} else {
		s.hold.unseen = unseen
	}
	outlook := s.planHeld(ctx)
	if changes := s.listUnseenChanges(ctx, outlook.Planned); changes != nil {
		stored.Changes = changes
		s.hold.isInForce = true
	} else {
		isLifted := stored.Review(outlook)
		s.hold.isInForce = !isLifted
	}
	if len(outlook.Planned) > 0 {
		s.opts.Reload(ctx)
	}
}

func (s *Supervisor) listUnseenChanges(ctx context.Context, planned []model.Result) map[string]string {
	if s.hold.unseen == nil {
		return nil
	}
	return s.hold.unseen.ListHeld(ctx, planned)
}

// planHeld plans the resources that tell whether the hold ends.
func (s *Supervisor) planHeld(ctx context.Context) undo.Outlook {
	project, stored := s.opts.Project(), s.hold.stored
	var owners []string
	if s.hold.unseen != nil {
		owners = s.hold.unseen.ListOwners(project.Whole)
	}
	preview := func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		if !stored.IsWorthPlanning(project.Whole, t.Resource) {
			return model.Result{ID: t.ID, Status: model.Stable}, nil
		}
		if schedule.Purges(t.Resource) { // a purge is held as a removal
			t.Ask.Owner = func(model.Object) string { return t.ID }
		}
		t.Ask.NeedsReversal = true
		return engine.Preview(ctx, t)
	}
	part := stored.Select(project.Whole, owners)
	plan := &model.Plan{Manifest: part, Whole: project.Whole, Memory: *s.opts.Memory}
	planned := walk.Foresee(ctx, plan, engine.Options{Act: preview, SkipGuards: s.opts.SkipGuards})
	return undo.Outlook{Whole: project.Whole, Part: part, Planned: planned, IsComplete: project.IsComplete, Sight: s.logins.Sight()}
}

// NoteRemoval remembers whether the hold concerns a due removal. Only its check names its objects.
func (s *Supervisor) NoteRemoval(ctx context.Context, left model.Object, checked *model.Result) {
	h, kind := &s.hold, guessed.OtherRemoval
	switch {
	case h.stored != nil && h.stored.Concerns(checked):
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

// Hold returns why a resource or a removal is skipped, or "".
func (s *Supervisor) Hold(r *model.Resource) string {
	h := &s.hold
	if !h.isInForce && h.unseen == nil {
		return ""
	}
	switch id := r.ID(); {
	case h.isNoted(id, guessed.LeaversRemoval):
		return ""
	case s.isHeld(r):
		h.noteSkipped(id)
		return "it would repeat a change that was undone"
	case r.Removal && h.delaysRemoval(r):
		return "nothing is removed while an undone change is skipped"
	}
	return ""
}

func (s *Supervisor) isHeld(r *model.Resource) bool {
	if r.Removal {
		return s.WasUndone(r.ID())
	}
	return s.hold.isInForce && s.hold.stored.HasChange(r.ID())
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

// WasUndone reports whether a removal is held.
func (s *Supervisor) WasUndone(id string) bool {
	h := &s.hold
	if h.unseen != nil {
		return h.stored.HasRemoval(id) || h.isNoted(id, guessed.RepeatsRemoval)
	}
	return h.isInForce && h.stored.HasRemoval(id)
}

// AwaitsSight reports whether a resource is skipped until a run sees more.
func (s *Supervisor) AwaitsSight(id string) bool {
	h := &s.hold
	return h.unseen != nil && h.isInForce && h.stored.HasChange(id)
}

// reportHold reports the skipped resources, and what ends a hold that this run cannot end.
func (s *Supervisor) reportHold() {
	h := &s.hold
	if len(h.skipped) == 0 {
		return
	}
	s.opts.Report.Held = &model.Held{Run: h.stored.Run, Resources: h.skipped}
	if cause := h.stored.Cause; cause != nil {
		s.opts.Report.Held.Worse = cause.Worse
		s.opts.Report.Held.Again = cause.Again + 1
	}
	if h.unseen != nil {
		s.opts.Note(h.unseen.Explain())
	}
}

// saveHold deletes the hold of the state, brings it up to date, or leaves it as it is.
func (s *Supervisor) saveHold() error {
	h := &s.hold
	switch {
	case s.opts.Journal == nil:
		return nil
	case s.opts.Report.Undo != nil: // an undo before the walk has just saved it
		return nil
	case h.unseen != nil: // only a run that would notice the lock-out may end it
		return nil
	case s.isLiftedInVain():
		return nil
	case !h.isInForce || s.hasNothingLeftToHold():
		return s.opts.Journal.SaveHold(nil)
	}
	return s.opts.Journal.SaveHold(h.stored.Encode())
}

// isLiftedInVain reports whether the hold of a lock-out is lifted, but the run has not come to all of it. It then
// has to stay for the runs that see less.
func (s *Supervisor) isLiftedInVain() bool {
	h := &s.hold
	if h.stored == nil || h.isInForce || !h.stored.Escapes(undo.SeesFiles) {
		return false
	}
	return s.hasMissedChange() || s.hasMissedRemoval()
}

func (s *Supervisor) hasMissedChange() bool {
	declared := s.opts.Project().Whole.ListIDs()
	return slices.ContainsFunc(s.hold.stored.ListChanged(), func(id string) bool {
		if !declared[id] { // its object may be left to prune
			return !s.opts.Selection.SelectsAll()
		}
		o := s.findResult(id)
		return o == nil || o.Blocks()
	})
}

// hasMissedRemoval also reports a change of a held object under another id that has not succeeded.
func (s *Supervisor) hasMissedRemoval() bool {
	h := &s.hold
	if len(h.stored.Removals) > 0 && !s.opts.Selection.SelectsAll() {
		return true
	}
	return slices.ContainsFunc(s.walked.Results, func(o model.Result) bool {
		return o.Blocks() && (h.isNoted(o.ID, guessed.RepeatsRemoval) || h.stored.Concerns(&o))
	})
}

// hasNothingLeftToHold reports whether a whole apply has succeeded under a hold of removals, and none of them was due.
func (s *Supervisor) hasNothingLeftToHold() bool {
	h := &s.hold
	if len(h.skipped) > 0 || len(h.stored.Changes) > 0 {
		return false
	}
	blocks := func(o model.Result) bool { return o.Blocks() }
	return s.opts.Selection.SelectsAll() && !slices.ContainsFunc(s.walked.Results, blocks)
}
