package run

import (
	"cmp"
	"context"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// holding keeps a run from repeating what was undone.
type holding struct {
	lifted    *undo.Hold // for this run; nil without one
	hold      *undo.Hold // nil without one, or when it is lifted
	unseen    *undo.Hold // one of both, if this run might not notice its lock-out
	repeats   sync.Map   // has the ids of the due removals that the hold concerns
	leavers   sync.Map   // has the ids of the due removals that take access, and so pass unseen
	holdsSudo bool       // a file of sudo is not written, and may be the successor of another
	skipping  sync.Mutex
	held      []string // the resources of hold that the run has skipped
}

// findHold reads the hold, and plans its resources to see whether it is lifted.
func (s *supervisor) findHold(ctx context.Context) {
	hold := undo.DecodeHold(s.store.ReadHold())
	if hold == nil || s.Again && s.Selection.SelectsAll() {
		return
	}
	selected, sight := s.l.Manifest.ListIDs(), s.findSight()
	s.lifted = hold
	if !hold.HoldsFor(s.Selection) && !hold.Escapes(sight) {
		return
	}
	if s.Again {
		maps.DeleteFunc(hold.Changes, func(id, _ string) bool { return selected[id] })
	}
	var owners []string
	if hold.Escapes(sight) && !s.Again {
		s.unseen = hold
		owners = hold.ListOwners(s.l.Whole)
	}
	m := hold.Select(s.l.Whole, owners)
	opts := engine.Options{Act: previewHeld(hold, s.l.Whole.Hash != hold.Hash), SkipGuards: s.SkipGuards, Journal: engine.NoJournal{}, Now: time.Now}
	planned, _ := engine.Run(ctx, &model.Plan{Manifest: m, Whole: s.l.Whole, Memory: s.state.Memory}, opts) // only a journal or a saved plan makes an error
	// With less sight, it cannot tell a correction from the same mistake.
	if s.unseen != nil && s.holdUnseen(ctx, planned) || !hold.IsLifted(s.l.Whole, m, planned, len(s.l.facts.Unread) == 0, sight) {
		s.hold, s.lifted = hold, nil
	}
	if len(planned) > 0 { // types keep what they have foreseen
		_ = s.loadAgain(ctx) // it was valid a moment ago, and stays as it is otherwise
	}
}

func (r *run) findSight() undo.Sight {
	switch {
	case !r.Rollout.IsZero(): // a plan over ssh has no Login
		return undo.SeesLogin
	case os.Getenv("SUDO_USER")+os.Getenv("SSH_CONNECTION") != "":
		return undo.SeesCaller
	}
	return undo.SeesFiles
}

// hasTried reports whether the run has come to all that a hold is about.
func (s *supervisor) hasTried(hold *undo.Hold) bool {
	declared := s.l.Whole.ListIDs()
	isMissed := func(id string) bool {
		if !declared[id] { // its object may be left to prune
			return !s.Selection.SelectsAll()
		}
		o := s.findResult(id)
		return o == nil || o.Blocks()
	}
	isLeft := func(o model.Result) bool {
		_, isRepeat := s.repeats.Load(o.ID)
		return o.Blocks() && (isRepeat || hold.Concerns(&o))
	}
	return !slices.ContainsFunc(hold.ListChanged(), isMissed) && !slices.ContainsFunc(s.results, isLeft) && (len(hold.Removals) == 0 || s.Selection.SelectsAll())
}

// noteSight says what ends a hold that this run cannot end.
func (s *supervisor) noteSight() {
	if s.unseen != nil && len(s.held) > 0 {
		s.note("an undone run had locked its caller out, which this run might not notice, so it also leaves the files of sshd and sudo", "apply the correction in the same way as that run, from your own machine if it came from there")
	}
}

// repeatRefreshes gives the refreshes that have failed in the undo of the hold. Their subscribers are skipped while it lasts.
func (s *supervisor) repeatRefreshes(ctx context.Context) error {
	if s.saved != nil || s.l.Report.Undo != nil {
		return nil
	}
	record, order := undo.Locate(s.store).FindOwing(s.hold, s.state.Owed)
	if record == nil {
		return nil
	}
	if s.state.locked == nil {
		s.note("the apply first repeats the refreshes that have failed in the undo of run "+record.Run()+", which this plan does not show", "settle owed lists them")
		return nil
	}
	err := s.undoByItself(ctx, record, order)
	s.state.Memory = s.state.replay()
	return err
}

// listWaitingRemovals returns the ids of the removals that the run has skipped.
func (r *run) listWaitingRemovals() (ids []string) {
	for n := 0; r.last != nil && n < len(r.last.Decisions); n++ {
		if o := &r.last.Decisions[n]; r.last.Manifest.Resources[n].Removal && o.Status == model.Skipped {
			ids = append(ids, o.ID)
		}
	}
	return ids
}

// previewHeld plans the resources of a hold, those that refresh them, and after an edit those with an object.
// Any other counts as done: one that always runs would leave each answer open, and so keep the hold for good.
func previewHeld(hold *undo.Hold, isEdited bool) func(context.Context, engine.Task) (model.Result, engine.Rest) {
	isHeld := func(id string) bool { _, ok := hold.Changes[id]; return ok }
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		if !isHeld(t.ID) && !slices.ContainsFunc(t.Resource.Subscribers, isHeld) && (!isEdited || len(t.Resource.Objects) == 0) {
			return model.Result{ID: t.ID, Status: model.Stable}, nil
		}
		if schedule.Purges(t.Resource) { // a purge is held as a removal
			t.Ask.Owner = func(model.Object) string { return t.ID }
		}
		t.Ask.NeedsReversal = true
		return engine.Preview(ctx, t)
	}
}

// Hold returns why a resource is skipped. No removal acts, because a skipped resource may be its successor.
func (s *supervisor) Hold(r *model.Resource) string {
	if s.hold == nil && s.unseen == nil {
		return ""
	}
	id, changes := r.ID(), cmp.Or(s.hold, &undo.Hold{}).Changes
	_, isHeld := changes[id]
	if r.Removal {
		isHeld = s.WasUndone(id)
	}
	if _, isLeaver := s.leavers.Load(id); isLeaver {
		return ""
	}
	s.skipping.Lock()
	defer s.skipping.Unlock()
	switch {
	case isHeld && !slices.Contains(s.held, id):
		s.held = append(s.held, id)
	case !isHeld && r.Removal && (len(changes) > 0 || len(s.held) > 0 && schedule.Purges(r)): // a purge follows the removals in its directory
		return "nothing is removed while an undone change is skipped"
	case !isHeld:
		return ""
	}
	return "it would repeat a change that was undone"
}

// WasUndone reports whether a removal is held.
func (s *supervisor) WasUndone(id string) bool {
	_, isHeld := cmp.Or(s.hold, s.unseen, &undo.Hold{}).Removals[id]
	_, isRepeat := s.repeats.Load(id)
	return isHeld || isRepeat && s.unseen != nil
}

// reportHold reports the skipped resources. A whole apply without any ends the hold, unless it sees less.
func (s *supervisor) reportHold() error {
	if len(s.held) > 0 {
		s.l.Report.Held = &model.Held{Run: cmp.Or(s.hold, s.unseen).Run, Resources: s.held}
	}
	switch {
	case s.state.locked == nil, s.l.Report.Undo != nil, s.unseen != nil:
		return nil
	case s.lifted != nil && s.lifted.Escapes(undo.SeesFiles) && (len(s.held) > 0 || !s.hasTried(s.lifted)): // it stays for the runs that see less
		return nil
	case s.hold == nil:
		return s.state.locked.SaveHold(nil)
	case len(s.held)+len(s.hold.Changes) == 0 && s.Selection.SelectsAll() && !slices.ContainsFunc(s.results, func(o model.Result) bool { return o.Blocks() }):
		return s.state.locked.SaveHold(nil)
	}
	return s.state.locked.SaveHold(s.hold.Encode())
}
