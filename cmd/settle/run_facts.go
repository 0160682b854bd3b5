package main

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/report/publish"
	"github.com/settle-cm/settle/cmd/internal/run/picked"
	"github.com/settle-cm/settle/cmd/internal/run/stores"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/proc"
)

// readFacts reads the declared facts for which nothing is due, and loads the manifest with them. It
// leaves them to the run when the state says that the run may have to wait, or is refused.
func (a *app) readFacts(ctx context.Context, j *job, l *loadedManifest) {
	if l.refused != nil || len(l.facts.Unread) == 0 {
		return
	}
	memory := model.Replay(nil)
	if store, err := stores.Locate(j.StateDir, l.manifest.Identity); err == nil && !j.NoState && l.manifest.Identity != "" {
		snap, err := store.Read()
		pause, _ := store.Paused(time.Now()) // the run reports an error
		if err != nil || j.mode == "apply" && j.saved == nil && (snap.Active != nil || pause != nil) {
			return
		}
		memory, l.read.Load = snap.Memory(), store.ReadInputs
	}
	for l.refused == nil {
		l.facts.MoveRefreshes(l.whole, memory.Owed, &memory, "")
		memory.Owe(picked.OweByHand(l.whole, j.Refresh, l.report.Run))
		reload, progress := l.facts.ReadSettled(ctx, l.whole, memory, j.saved)
		if reload {
			l.decode(ctx)
		}
		if !progress {
			return
		}
	}
}

// runPasses walks the resources: once, or again after each fact that had to wait for some of them.
func (a *app) runPasses(ctx context.Context, j *job, l *loadedManifest, known *memory, show *publish.Publisher) ([]model.Result, error) {
	o := engine.Options{
		Jobs: parallelism(j, l.manifest), FailFast: (j.FailFast || l.manifest.FailFast) && j.mode == "apply",
		SkipGuards: j.skipGuards, Probe: j.askHelpers, Journal: known, RemembersState: known.locked != nil, Boot: proc.BootID(),
		FindStray: proc.FindStray, Now: time.Now,
	}
	watch := show.Watch()
	for {
		pass := l.facts.NextPass(l.manifest, j.mode == "apply")
		o.Act = pass.Act(l.facts.Spare(j.act, &known.Memory, known.waiting))
		o.Watch = pass.Watch(known.recordProgress(l.manifest, watch))
		results, err := known.pruning.Walk(ctx, model.Plan{Manifest: pass.Manifest, Whole: l.whole, Memory: known.Memory, Run: l.report.Run}, pass.Idle(), o)
		if goesOn := pass.Finish(results, o.FailFast); !goesOn || err != nil || ctx.Err() != nil {
			return results, err
		}
		l.facts.ReadAfterPass(ctx, l.manifest)
		if !l.facts.NeedsPass(l.manifest) || !j.loadAgain(ctx, l) {
			continue // the resources that wait fail
		}
		show.HideSecrets(l.secrets)
		err = errors.Join(known.followFacts(l), known.preparePruning(j, l, a.guest))
		if watch = show.Continue(l.published(), l.facts.Done()); err != nil {
			return l.facts.ListResults(l.manifest, err), err
		}
	}
}

// loadAgain loads a manifest with the facts that its run has read. It returns false, and keeps the
// manifest as it was, when that is not valid with the values.
func (j *job) loadAgain(ctx context.Context, l *loadedManifest) bool {
	before := *l
	l.decode(ctx)
	if l.refused != nil {
		cause := l.refused.Error()
		if problems := l.report.Problems; len(problems) > 0 {
			cause = problems[0].Pos.String() + ": " + problems[0].Advice.String()
		}
		*l = before
		l.facts.Abandon(l.whole, errors.New("the manifest is not valid with the facts: "+cause))
		return false
	}
	added := slices.DeleteFunc(l.report.Warnings, func(w model.Problem) bool { return slices.Contains(before.report.Warnings, w) })
	l.report.Warnings = append(before.report.Warnings, added...)
	l.manifest = l.facts.Succeed(before.manifest, l.whole, j.selection(), j.planned)
	return true
}

// followFacts brings the state up to date with the names that resources have with the facts so far.
func (m *memory) followFacts(l *loadedManifest) error {
	if m.locked == nil {
		l.facts.MoveRefreshes(l.whole, m.Owed, &m.Memory, l.report.Run)
		return nil
	}
	owed := m.Owed
	if len(l.facts.Done()) > 0 {
		now := m.locked.Memory()
		owed, m.Creations = now.Owed, now.Creations
	}
	return m.Append(append(l.facts.MoveRefreshes(l.whole, owed, &m.Memory, l.report.Run), l.facts.DropLastStates(l.whole, &m.Memory)...), false)
}

// checkFactsSavable refuses to save a plan that does not know which resources exist.
func (j *job) checkFactsSavable(l *loadedManifest) {
	if !j.savesPlan() || l.refused != nil {
		return
	}
	if err := l.facts.CheckSavable(l.manifest); err != nil {
		l.refuse(exit.Refuse(exit.Usage, "%w", err))
	}
}
