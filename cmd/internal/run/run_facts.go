package run

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/run/state"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/proc"
)

// readFacts reads the declared facts for which nothing is due, and loads the manifest with them. It
// leaves them to the run when the state says that the run may have to wait, or is refused.
func (j *Request) readFacts(ctx context.Context, l *Loaded) {
	if l.Refused != nil || len(l.facts.Unread) == 0 {
		return
	}
	memory := model.Replay(nil)
	if store, err := state.Locate(j.StateDir, l.Manifest.Identity); err == nil && !j.NoState && l.Manifest.Identity != "" {
		snap, err := store.Read()
		pause, _ := store.Paused(time.Now()) // the run reports an error
		if err != nil || j.Mode == "apply" && j.saved == nil && (snap.Active != nil || pause != nil) {
			return
		}
		memory, l.read.Load = snap.Memory(), store.ReadInputs
	}
	for l.Refused == nil {
		l.facts.MoveRefreshes(l.Whole, memory.Owed, &memory, "")
		memory.Owe(oweByHand(l.Whole, j.Refresh, l.Report.Run))
		reload, progress := l.facts.ReadSettled(ctx, l.Whole, memory, j.saved)
		if reload {
			l.decode(ctx)
		}
		if !progress {
			return
		}
	}
}

// runPasses walks the resources: once, or again after each fact that had to wait for some of them.
func (j *Request) runPasses(ctx context.Context, l *Loaded, known *memory, show Progress) ([]model.Result, error) {
	o := engine.Options{
		Jobs: parallelism(j, l.Manifest), FailFast: (j.FailFast || l.Manifest.FailFast) && j.Mode == "apply",
		SkipGuards: j.SkipGuards, Probe: j.AskHelpers, Journal: known, RemembersState: known.locked != nil, Boot: proc.BootID(),
		FindStray: proc.FindStray, Now: time.Now,
	}
	watch := show.Watch(l.Manifest, nil)
	for {
		pass := l.facts.NextPass(l.Manifest, j.Mode == "apply")
		o.Act = pass.Act(l.facts.Spare(j.chooseAct(), &known.Memory, known.waiting))
		o.Watch = pass.Watch(known.recordProgress(l.Manifest, watch))
		results, err := known.pruning.Walk(ctx, model.Plan{Manifest: pass.Manifest, Whole: l.Whole, Memory: known.Memory, Run: l.Report.Run}, pass.Idle(), o)
		if goesOn := pass.Finish(results, o.FailFast); !goesOn || err != nil || ctx.Err() != nil {
			return results, err
		}
		l.facts.ReadAfterPass(ctx, l.Manifest)
		if !l.facts.NeedsPass(l.Manifest) || !j.loadAgain(ctx, l) {
			continue // the resources that wait fail
		}
		err = errors.Join(known.followFacts(l), known.preparePruning(j, l))
		if watch = show.Watch(l.Manifest, l.facts.Done()); err != nil {
			return l.facts.ListResults(l.Manifest, err), err
		}
	}
}

// loadAgain loads a manifest with the facts that its run has read. It returns false, and keeps the
// manifest as it was, when that is not valid with the values.
func (j *Request) loadAgain(ctx context.Context, l *Loaded) bool {
	before := *l
	l.decode(ctx)
	if l.Refused != nil {
		cause := l.Refused.Error()
		if problems := l.Report.Problems; len(problems) > 0 {
			cause = problems[0].Pos.String() + ": " + problems[0].Advice.String()
		}
		*l = before
		l.facts.Abandon(l.Whole, errors.New("the manifest is not valid with the facts: "+cause))
		return false
	}
	added := slices.DeleteFunc(l.Report.Warnings, func(w model.Problem) bool { return slices.Contains(before.Report.Warnings, w) })
	l.Report.Warnings = append(before.Report.Warnings, added...)
	l.Manifest = l.facts.Succeed(before.Manifest, l.Whole, j.Selection, j.planned)
	return true
}

// followFacts brings the state up to date with the names that resources have with the facts so far.
func (m *memory) followFacts(l *Loaded) error {
	if m.locked == nil {
		l.facts.MoveRefreshes(l.Whole, m.Owed, &m.Memory, l.Report.Run)
		return nil
	}
	owed := m.Owed
	if len(l.facts.Done()) > 0 {
		now := m.locked.Memory()
		owed, m.Creations = now.Owed, now.Creations
	}
	return m.Append(append(l.facts.MoveRefreshes(l.Whole, owed, &m.Memory, l.Report.Run), l.facts.DropLastStates(l.Whole, &m.Memory)...), false)
}

// checkFactsSavable refuses to save a plan that does not know which resources exist.
func (j *Request) checkFactsSavable(l *Loaded) {
	if !j.savesPlan() || l.Refused != nil {
		return
	}
	if err := l.facts.CheckSavable(l.Manifest); err != nil {
		l.Refuse(exit.Refuse(exit.Usage, "%w", err))
	}
}
