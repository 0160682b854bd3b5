package run

import (
	"cmp"
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/supervisor"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
)

// newSupervisor returns the supervisor of a run whose state is open.
func (r *run) newSupervisor() *supervisor.Supervisor {
	l := r.l
	return supervisor.New(supervisor.Options{
		Mode: cmp.Or(r.Undo, l.Whole.Undo, model.UndoNever), Selection: r.Selection, Rollout: r.Rollout, Login: r.Login,
		IsPlan: r.Mode == "plan", HasSavedPlan: r.saved != nil, SkipGuards: r.SkipGuards, Again: r.Again, HasNextLogin: r.HasNextLogin,
		State: l.Store, Journal: r.state.locked, Memory: &r.state.Memory, Report: &l.Report,
		Logins:       r.describeLogins(),
		NewReversers: r.newReversers, PassGate: r.passGate, Inform: r.show.Inform, Await: r.show.Await,
		Note: r.note, Alert: r.alert, Warn: l.Warn, Insist: func(message, suggestion string) { warnOfLoss(l, r.show, message, suggestion) },
		Project: func() supervisor.Project {
			return supervisor.Project{
				Whole: l.Whole, Selected: l.Manifest, Types: l.Types,
				Secrets: l.Secrets, Redactor: l.Redactor, IsComplete: len(l.Facts.Unread) == 0,
			}
		},
		RestoreCheck: func(form []byte) (model.FactReader, error) { return r.newTable(l.Redactor).RestoreCheck(form) },
		Reload:       func(ctx context.Context) { _ = r.loadAgain(ctx) }, // it was valid a moment ago, and stays as it is otherwise
	})
}

// judgeAndUndo has the supervisor give its verdict on the changes. That takes back a run which has made the machine worse.
func (r *run) judgeAndUndo(ctx context.Context) {
	walked := supervisor.Walked{Manifest: r.last.Schedule.Manifest, Decisions: r.last.Decisions, Results: r.results}
	r.withFacts = r.readFactsOfChecks(ctx)
	walked.WithFacts = r.withFacts
	err := r.supervisor.JudgeAndUndo(ctx, walked)
	r.err = cmp.Or(r.err, err)
}

// readFactsOfChecks reads the facts that only checks and alerts wait for. No pass has had a reason to. It returns the whole
// manifest with these facts, or nil when it has read none.
func (r *run) readFactsOfChecks(ctx context.Context) (withFacts *model.Manifest) {
	waits := func(c model.Check) bool { return c.Spec == nil }
	if r.Mode == "plan" || !r.Selection.SelectsAll() || !slices.ContainsFunc(r.l.Whole.ListChecksAndAlerts(), waits) {
		return nil
	}
	done, next := map[string]model.Result{}, *r.l
	for _, o := range r.results[:len(r.l.Manifest.Resources)] {
		done[o.ID] = o
	}
	for ctx.Err() == nil {
		var ids []string
		for _, fact := range next.Facts.Unread {
			ids = append(ids, fact.ID)
		}
		hasRead := next.Facts.Read(ctx, ids, done)
		if !hasRead {
			break
		}
		next.Decode(ctx)
		if next.Refused != nil {
			break
		}
		withFacts = next.Whole
		r.l.Secrets, r.l.Redactor = next.Secrets, next.Redactor
	}
	return withFacts
}

// hasUnfinishedUndo reports whether the next apply continues an undo that was killed. The layers after a lock-out
// do not count, because nobody could log in to finish them.
func (r *run) hasUnfinishedUndo() bool {
	if r.l.Report.State.Dir == "" {
		return false
	}
	open, _ := undo.Locate(r.l.Store).FindOpen() // the apply reports an error
	return open.Unfinished() != nil && open.Unfinished().Layer == 0
}
