package supervisor

import (
	"context"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// startStoppedServices starts the services that a hold skipped, if they were running before the rolled-back run and are
// down now. It runs last, so that their databases are already up. A start is not recorded, and clears no pending refresh.
func (s *Supervisor) startStoppedServices(ctx context.Context) {
	if !s.holds.isInForce() || s.run.SkipGuards {
		return
	}
	walked := &s.run.Walked
	for _, n := range walked.Manifest.Order {
		r := &walked.Manifest.Resources[n]
		if ctx.Err() != nil || walked.Decisions[n].Status != model.Skipped || !s.mayStart(r) {
			continue
		}
		if skipped, isByHold := s.listSkippedDependencies(n); isByHold {
			s.startIfStopped(ctx, r, skipped)
		}
	}
}

// mayStart reports whether r is a service that should be running, and was running before a rolled-back run. Services with
// `onlyif` or `unless` are excluded, because guards are not evaluated during a hold.
func (s *Supervisor) mayStart(r *model.Resource) bool {
	shouldRun := r.Undo.Switches != nil && r.Undo.Refresh != nil
	if !shouldRun || r.IsGuarded() {
		return false
	}
	wasRunning := false
	for _, h := range s.holds {
		isListed := slices.Contains(h.stored.Running, r.ID())
		if h.isHeld(r) && !isListed { // starting the service may itself be the held change
			return false
		}
		wasRunning = wasRunning || h.isInForce && isListed
	}
	return wasRunning
}

// listSkippedDependencies returns the skipped dependencies of resource n, recursively. isByHold is false if anything other
// than a hold, such as a failure, blocked the resource.
func (s *Supervisor) listSkippedDependencies(n int) (skipped []*model.Resource, isByHold bool) {
	m, results := s.run.Walked.Manifest, s.run.Walked.Decisions
	seen := map[int]bool{}
	for open := []int{n}; len(open) > 0; open = open[1:] {
		at := open[0]
		if seen[at] {
			continue
		}
		seen[at] = true
		r := &m.Resources[at]
		blocking := m.ListNeeded(at, func(on int) bool { return results[on].Blocks() }, nil)
		isHeld := slices.ContainsFunc(s.holds, func(h *holdState) bool { return slices.Contains(h.skipped, r.ID()) })
		if results[at].Status != model.Skipped || len(blocking) == 0 && !isHeld {
			return nil, false
		}
		if at != n && !r.Removal {
			skipped = append(skipped, r)
		}
		open = append(open, blocking...)
	}
	return skipped, true
}

// startIfStopped starts a stopped service with the files now on the host, in the same way as a rollback starts a unit.
func (s *Supervisor) startIfStopped(ctx context.Context, service *model.Resource, skipped []*model.Resource) {
	id, started := service.ID(), service.Undo.Switches[0]
	reverser := s.run.NewReversers()[started.Reverser]
	if now, err := reverser.Describe(ctx, started, ""); err != nil || !now.IsAbsent {
		return
	}
	switch work := s.findPendingWork(ctx, skipped); {
	case work != "":
		s.run.Alert(id+" is down, and is not started during the hold, because "+work,
			"revert the held change; after settle undo, or if you have fixed the cause elsewhere, apply --again; "+
				"with roles from settle 0.7, first run settle type update")
		return
	case s.run.IsPlan:
		s.run.Note(id+" is down; an apply without a saved plan starts it with the version that the host has", "")
		return
	case s.run.HasSavedPlan:
		s.run.Alert(id+" is down, and a saved plan does not start it during a hold", "apply without the plan")
		return
	case s.run.AwaitBeforeHook(ctx) != nil:
		return
	}
	step := model.Resource{
		Ref: service.Ref, Spec: reverser.Return(model.Return{ID: id, UndoTarget: started}),
		Tries: 1,
	}
	result := runAlone(ctx, step, engine.Apply)
	s.judge.Expire()
	if result.Blocks() {
		s.run.Warn(id+" is down, and its start has failed: "+result.Reason, "")
		return
	}
	s.run.Alert(id+" was down, and was started with the version that the host has", "")
}

// findPendingWork describes irreversible work that a skipped resource must do before a service may start, such as migrating
// a restored database. It returns "" if there is none.
func (s *Supervisor) findPendingWork(ctx context.Context, skipped []*model.Resource) string {
	preview := func(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
		t.Ask.Purpose = model.ForHold
		t.Ask.NeedsReversal = true
		return engine.Preview(ctx, t)
	}
	for _, r := range skipped {
		if !schedule.RunsScript(r) {
			continue
		}
		alone := model.Resource{Ref: r.Ref, Guards: r.Guards, Spec: r.Spec, Tries: 1}
		result := runAlone(ctx, alone, preview)
		if result.Reversal != nil && result.Reversal.Remainder != "" {
			return r.ID() + " has work left: " + result.Reversal.Remainder
		}
	}
	return ""
}

// runAlone plans or applies a single resource without a journal.
func runAlone(ctx context.Context, r model.Resource, act engine.Act) model.Result {
	m := &model.Manifest{Resources: []model.Resource{r}, Order: []int{0}}
	opts := engine.Options{Act: act, Journal: engine.NoJournal{}, Now: time.Now}
	results, _ := engine.Run(ctx, &model.Plan{Manifest: m, Whole: m}, opts) // Run fails only with a journal or a saved plan
	return results[0]
}
