// Package rollback implements settle undo: it chooses the run, and reports on the rollback that package undo makes.
// Start reading at [Run].
package rollback

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/project/state"
	"github.com/settle-cm/settle/cmd/internal/run"
	"github.com/settle-cm/settle/cmd/internal/run/identity"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/lockout"
	"github.com/settle-cm/settle/cmd/internal/undo/supervised"
	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/resources/servers"
)

// Request contains the options of settle undo.
type Request struct {
	undo.Order
	Run string // roll back only this run, whose plan was shown; "" for the next in line

	kept undo.KeptAccess // set by keepAccess
}

// session has the open state of the manifest during one call of settle undo.
type session struct {
	scope   *supervised.Run
	l       *scope.Project
	refused *exit.Refusal // why a finished rollback fails
}

// Run rolls back one run, or plans that rollback. Only the manifest's name has to be loaded.
func Run(ctx context.Context, j *run.Request, l *scope.Project, show run.Progress, q Request) exit.Ending {
	open := j.OpenSession(ctx, l, show)
	s := &session{scope: &supervised.Run{Run: open.Scope}, l: l}
	var record *undo.Record
	if l.Refused == nil {
		record, l.Refused = s.openRecord(ctx, &q)
	}
	if record != nil && s.scope.AwaitBeforeHook(ctx) != nil {
		record, l.Refused = nil, &exit.Refusal{Code: exit.Failed, Err: scope.ErrBeforeHookFailed}
	}
	if record == nil {
		return open.Abandon()
	}
	l.Report.Warnings = append(l.Report.Warnings, servers.LoadOwedUnits(s.scope.World, s.scope.IsPlan)...)
	l.Loaded = l.WithSecrets(record.Secrets)
	j.Masks.AddFields(l.Secrets)
	noteLockOut := s.watchAccess(ctx)
	opts := undo.Options{
		RunID: l.Report.Run, State: l.Store,
		Journal: s.scope.Journal, Memory: *s.scope.Memory,
		Reversers: s.scope.NewReversers(), Logins: lockout.RuleOnUndo, Redact: l.Redactor.RedactPaths,
		Watch: func(steps []model.Resource) engine.Watch { return show.Watch(steps, nil) },

		OffersTerminal: !q.IsAutomatic,
	}
	undone, err := s.rollBackRecord(ctx, record, &q, opts)
	results := undone.Results
	l.Report.Undo = undone.Report
	noteLockOut()
	s.verifyFirewalls(ctx, undone.Changed)
	s.noteSkippedChecks(results)
	if !q.IsAutomatic { // an automatic rollback never restores revoked access
		if err == nil && !exit.StoppedShort(results) {
			s.reportUnverifiedRelease(record, q.Order, results)
		}
		lockout.ReportKeptAccess(s.scope, q.kept)
		err = errors.Join(err, lockout.ReportRestoredAccess(s.scope, undone.Reentries))
	}
	return open.Close(ctx, results, s.refused, err)
}

// rollBackRecord runs or plans the rollback, and says which run it has taken, and which run the next undo would take.
func (s *session) rollBackRecord(ctx context.Context, record *undo.Record, q *Request, opts undo.Options) (undo.Result, error) {
	s.noteChosenRun(record, q)
	undone, err := undo.Run(ctx, record, q.Order, opts)
	if err == nil && !s.scope.IsPlan && !exit.StoppedShort(undone.Results) {
		err = record.MarkSkipped()
	}
	if err == nil && hasRestoredNothing(q.Order, undone.Results) {
		s.suggestAnotherUndo(undo.FindEarlier(ctx, record, opts), q.Order)
	}
	return undone, errors.Join(err, s.restorePreviousCommit(record))
}

// verifyFirewalls fails the undo if it has left a declared firewall without rules.
func (s *session) verifyFirewalls(ctx context.Context, changed []model.Object) {
	if lost := lockout.FindLostFirewalls(ctx, s.scope, changed); len(lost) > 0 {
		s.refused = exit.Refuse(exit.Failed, "%s", strings.Join(lost, "; "))
	}
}

// hasRestoredNothing reports whether a manual rollback of a whole run has found nothing to restore. The next undo then takes
// the run before.
func hasRestoredNothing(order undo.Order, results []model.Result) bool {
	return !order.IsAutomatic && order.Only == nil && !slices.ContainsFunc(results, undo.HasWork)
}

// suggestAnotherUndo adds a note that names the earlier run, if there is one. The user probably meant that run, as when
// the last run has only retried its reload.
func (s *session) suggestAnotherUndo(earlier *undo.Earlier, order undo.Order) {
	if earlier == nil {
		return
	}
	advice := "to roll that run back, undo once more"
	if earlier.Undos > 1 {
		advice = fmt.Sprintf("to roll that run back, undo %d more times", earlier.Undos)
	}
	if s.scope.IsPlan {
		advice += " after this undo"
	}
	if order.Force { // --force may choose the same run again
		advice += ", without --force"
	}
	s.scope.Alert("this undo restores nothing, but the earlier run "+earlier.Run+" has changed "+model.ListPaths(earlier.Changes), advice)
}

// noteSkippedChecks adds a note that no health checks ran after the rollback, because settle undo does not load them.
func (s *session) noteSkippedChecks(results []model.Result) {
	hasChanged := slices.ContainsFunc(results, func(o model.Result) bool { return o.Status == model.Changed })
	if hasChanged && s.l.Store.ReadChecks() != nil {
		s.scope.Note("settle undo runs no checks", "run them with settle plan")
	}
}

// watchAccess returns a function that warns if the caller has lost sudo since this call.
func (s *session) watchAccess(ctx context.Context) (warn func()) {
	if s.scope.IsPlan {
		return func() {}
	}
	onlyTypes := &project.Loaded{Whole: &model.Manifest{}, Types: servers.Types(s.scope.World)} // settle undo does not load the manifest
	judge := verdict.New(&supervised.Run{Run: &scope.Run{Project: &scope.Project{Loaded: onlyTypes}, Progress: s.scope.Progress}}, verdict.Options{})
	judge.Begin(ctx)
	return func() {
		for _, a := range judge.RunChecks(ctx) {
			if judge.IsRegression(a) {
				s.scope.WarnNow(a.DescribeLockOut(), "repair that before you log out")
			}
		}
	}
}

// openRecord returns the undo record of the run to roll back, or nil.
func (s *session) openRecord(ctx context.Context, q *Request) (*undo.Record, *exit.Refusal) {
	l, store := s.l, s.l.Store
	record, refused := findRecord(undo.Locate(store), l, q, s.listAccessOnlyRuns(ctx, q))
	if record != nil && !q.Force && !q.IsAutomatic {
		if kept := record.FindUnavailable(ctx, q.Order, s.scope.NewReversers()); kept != nil {
			const message = "%s: cannot roll back %s of run %s: %s; --force keeps that change, and rolls back the others"
			record, refused = nil, exit.Refuse(exit.Failed, message, l.Report.Manifest, kept.ID, record.Run(), kept.Reason).
				See("state#a-state-that-travels")
		}
	}
	if record != nil {
		record, refused = s.keepAccess(ctx, record, q)
	}
	return record, refused
}

func findRecord(records undo.Store, l *scope.Project, q *Request, accessOnly []string) (*undo.Record, *exit.Refusal) {
	record, err := records.FindForUndo(q.Force, q.Run, accessOnly)
	if q.IsAutomatic {
		record, err = records.FindNext(q.Force)
	}
	isMeant := record != nil && (q.Run == "" || record.Run() == q.Run)
	switch {
	case err != nil:
		return nil, state.Refuse(err)
	case q.Login != "" && (!isMeant || record.Verdict != undo.VerdictNone): // the run was already verified
		return nil, nil
	case record == nil:
		const message = "%s: no run is left to undo in %s: records are kept for 30 days; " +
			"a run with undo: never writes no record, " +
			"and neither does settle task if the manifest has only commands without undo"
		return nil, exit.Refuse(exit.Failed, message, l.Report.Manifest, l.Report.State.Dir)
	case !isMeant:
		return nil, exit.Refuse(exit.Stale, "%s: the run to undo is %s, and not %s; settle undo --dry-run shows its plan", l.Report.Manifest, record.Run(), q.Run)
	}
	if last := findRejectedRun(l, record); last != "" && q.Run == "" && !q.IsAutomatic {
		l.Report.RefusedRollout = record.Rollout()
		return nil, exit.Refuse(exit.Failed, "%s: the newer run %s is already rolled back or was held; to roll back the earlier run too, give --run %s",
			l.Report.Manifest, last, record.Run())
	}
	for _, name := range q.Only {
		if !record.Concerns(undo.Order{Only: []string{name}}) {
			return nil, exit.Refuse(exit.Usage, "%s: run %s has not changed %q; settle undo --dry-run shows what it has changed", l.Report.Manifest, record.Run(), name)
		}
	}
	return record, nil
}

// findRejectedRun returns the id of a run that settle has rolled back or held, if it is newer than record, and only tasks or
// filtered applies have followed it. Otherwise it returns "". Without this check, `settle apply || settle undo`
// would roll back the good release.
func findRejectedRun(l *scope.Project, record *undo.Record) string {
	snap, err := l.Store.Read()
	if err != nil || record.HasRollback() { // opening the state has reported the error
		return ""
	}
	for _, r := range snap.ListRunRecords() {
		switch {
		case slices.Contains(record.Runs, r.Run):
			return ""
		case r.Outcome.IsUndone || r.Outcome.Held > 0:
			return r.Run
		case r.Kind == model.RecordDone && (!r.IsPartial || r.Outcome.UndoOf != ""):
			return ""
		}
	}
	return ""
}

// restorePreviousCommit restores the host's previous git commit in the state after a run is rolled back.
func (s *session) restorePreviousCommit(record *undo.Record) error {
	if s.scope.Journal == nil || !record.IsRolledBack() {
		return nil
	}
	visit := identity.DecodeVisit(s.l.Store.ReadVisit())
	visit.RollBackCommit(record.Runs)
	return s.scope.Journal.SaveVisit(visit.Encode())
}
