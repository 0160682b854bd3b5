// Package run is one run of a manifest, from the request to the report. Request.Run has its stages in order.
// Package project has loaded the manifest by then. The packages below run decide:
//
//	identity    whose state, machine and commit this is
//	prune       which objects have left the manifest, and which of them stay
//	schedule    what waits for what
//	walk        what happens at the turn of a resource or a removal
//	supervisor  whether the run is undone, and what a hold skips; it uses verdict, undo and lockout
//
// The supervisor, its helpers and the walks share one [scope.Run].
package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/run/backup"
	"github.com/settle-cm/settle/cmd/internal/run/identity"
	"github.com/settle-cm/settle/cmd/internal/run/lockout/tested"
	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/cmd/internal/run/state"
	"github.com/settle-cm/settle/cmd/internal/run/supervisor"
	"github.com/settle-cm/settle/cmd/internal/run/walk"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/resources"
)

// Progress shows a run while it goes on.
type Progress interface {
	scope.Progress

	// Watch is called before each pass, with the resources that the report is going to have. done
	// has the results of the earlier passes.
	Watch(reported []model.Resource, done map[string]model.Result) engine.Watch
	// ReportResources and Times return the parts of the report that the watch has collected.
	ReportResources(results []model.Result) []model.ResourceReport
	Times() []model.Times
}

// run is the plan or the apply of one manifest.
type run struct {
	*Request
	l     *project.Loaded
	show  Progress
	scope *scope.Run
	state *memory
	began time.Time
	end   exit.Ending

	sources    model.PlannedFiles      // for a saved plan
	done       map[string]model.Result // of earlier passes, by id
	supervisor *supervisor.Supervisor
	access     tested.Memory
	visit      identity.Visit
	jobs       prune.Jobs
	last       *walk.Walk
	results    []model.Result // of the last walk, with those of done
	err        error          // that has stopped the run

	isSameProject bool      // as in identity.Admission
	otherName     string    // the same
	waitsSince    time.Time // as in model.RefusedRun
}

// Run runs one manifest of Prepare, from the state that earlier runs left to the state that it
// leaves, and returns how it ended. The report is complete then.
func (j *Request) Run(ctx context.Context, l *project.Loaded, show Progress) exit.Ending {
	r := j.newRun(l, show)
	r.end.Detailed = j.DetailedExitcode
	if !r.open(ctx) {
		r.end.Finish()
		r.recordRefusal(ctx)
		return r.end
	}
	if j.Mode == mode.Apply && j.Admitted != nil {
		j.Admitted()
	}
	r.supervisor = r.newSupervisor()
	r.err = r.supervisor.Start(ctx) // it may finish the undo of an earlier run
	for {
		s := schedule.New(r.describe())
		r.walk(ctx, s)
		if !r.goesOn(ctx, s) {
			break
		}
		r.readFacts(ctx, s.ListReadyFacts())
	}
	r.collect(ctx)
	r.judgeAndUndo(ctx)
	r.compareGathered(ctx)
	r.report(ctx)
	r.addEarlier()
	r.record()
	return r.end
}

func (j *Request) newRun(l *project.Loaded, show Progress) *run {
	shared := &scope.Run{
		Project: l, World: j.World(), Progress: show,
		IsPlan: j.Mode == mode.Plan, Selection: j.Selection, SkipGuards: j.SkipGuards, Again: j.Again, Strict: j.Strict && j.Mode == mode.Apply,
		HasSavedPlan: j.saved != nil, Planned: j.planned, Rollout: j.Rollout, HasNextLogin: j.HasNextLogin, Gate: j.Gate,
	}
	end := exit.Ending{Report: &l.Report, Began: time.Now()}
	end.Redact = func(text string) string { return j.Masks.Redact(shared.Redact(text)) }
	return &run{Request: j, l: l, show: show, scope: shared, end: end}
}

// open opens the state, and reports whether the run may begin.
func (r *run) open(ctx context.Context) bool {
	l := r.l
	if l.Refused == nil {
		r.state, l.Refused = r.openState(ctx)
		if l.Refused != nil && ctx.Err() != nil {
			r.end.Cause = context.Cause(ctx)
		}
	}
	if l.Refused == nil {
		l.Refused = r.admit(ctx)
		if l.Refused != nil {
			r.end.Unwritten = r.state.abandon()
		}
	}
	r.end.Refused = l.Refused
	if l.Refused != nil {
		return false
	}
	if r.lookedAt[l] != r.state.place { // another apply has run since the look-ahead
		l.Guards.Forget()
	}
	r.sumSources()
	l.Report.Warnings = append(l.Report.Warnings, resources.LoadOwedUnits(r.World(), r.Mode == mode.Plan)...)
	l.Report.Warnings = append(l.Report.Warnings, resources.NoteLabels()...)
	r.show.Inform(l.Manifest.PreMessage)
	return true
}

// admit compares the request with the open state, and records what has to be there before anything acts.
func (r *run) admit(ctx context.Context) *exit.Refusal {
	r.began = time.Now()
	r.Prune = r.Prune || r.PruneNow
	if refused := r.checkSavedPlan(r.l, r.state); refused != nil {
		return refused
	}
	if r.saved != nil && r.hasUnfinishedUndo() {
		return r.refuseStale("an undo was stopped, and settle undo has to finish it")
	}
	if refused := r.admitAccess(ctx); refused != nil {
		return refused
	}
	if refused := r.admitIdentity(ctx); refused != nil {
		return refused
	}
	if err := r.state.Append(r.state.followed, false); err != nil {
		return state.Refuse(err)
	}
	if err := r.saveClaims(); err != nil {
		return state.Refuse(err)
	}
	return state.Refuse(r.state.oweRefreshes(r.l, r.Refresh))
}

// walk lets the engine walk a schedule.
func (r *run) walk(ctx context.Context, s *schedule.Schedule) {
	opts := walk.Options{
		Engine: r.newEngineOptions(s), Memory: r.state.Memory, Replay: r.state.replay, BackupDir: r.backupDir(), Supervisor: r.supervisor,
	}
	if len(r.l.Facts.Readings)+len(r.l.Facts.Unread) > 0 {
		opts.Guards = r.l.Guards
	}
	r.last = walk.New(r.scope, s, opts)
	r.results, r.err = r.last.Run(ctx, r.err)
}

func (r *run) newEngineOptions(s *schedule.Schedule) engine.Options {
	shown := s.ListReported()
	r.scope.MarkKnown(shown)
	watch := r.supervisor.WatchRefreshes(r.show.Watch(shown, r.done))
	return engine.Options{
		Act: r.chooseAct(s), Jobs: parallelism(r.Request, s.Manifest), FailFast: s.Input.FailFast && r.Mode == mode.Apply,
		SkipGuards: r.SkipGuards, Probe: r.AskHelpers, Journal: r.state, RemembersState: r.state.locked != nil,
		Boot: proc.BootID(), FindStray: proc.FindStray, Watch: r.state.recordProgress(shown, watch), Now: time.Now,
	}
}

// chooseAct returns how the engine treats each resource.
func (r *run) chooseAct(s *schedule.Schedule) engine.Act {
	switch {
	case r.isRehearsal():
		return r.rehearse
	case r.Mode == mode.Plan:
		return engine.Preview
	case r.saved == nil:
		return engine.Apply
	case r.saved.Removal == "":
		return followJointPurges(s, r.planned, r.sum(false))
	}
	return engine.Hold(r.planned, r.sum(false))
}

func (r *run) backupDir() string { return journal.BackupDir(r.l.Report.State.Dir, r.l.Report.Run) }

// goesOn reports whether another pass follows, and then keeps the results of this one.
func (r *run) goesOn(ctx context.Context, s *schedule.Schedule) bool {
	if s.IsLast || r.err != nil || ctx.Err() != nil {
		return false
	}
	r.done = make(map[string]model.Result, len(r.results))
	for n, o := range r.results {
		switch {
		case s.Nodes[n].Later.Why != "":
		case o.Status == model.NotReached:
			return false
		case s.Input.FailFast && o.Status == model.Failed && !o.Ignored:
			return false
		default:
			r.done[o.ID] = o
		}
	}
	return true
}

// collect adds the results of the last walk to the report, and what that has left behind.
func (r *run) collect(ctx context.Context) {
	report := &r.l.Report
	r.show.Inform(r.l.Manifest.PostMessage)
	report.Resources, report.Times = r.show.ReportResources(r.results), r.show.Times()
	var err error
	report.LeftBehind, err = r.last.Finish(ctx, r.results)
	r.err = cmp.Or(r.err, err)
	report.Warnings = append(report.Warnings, r.last.Notes...)
}

// report completes the report, and notes how the run has ended.
func (r *run) report(ctx context.Context) {
	report := &r.l.Report
	if r.state.locked != nil {
		report.Backup, _ = backup.Measure(r.backupDir())
	}
	report.Summary = model.Summarize(r.Mode == mode.Plan, report.Resources, 0)
	report.Summary.SetOwed(r.state.owed())
	report.MarkOwed(r.state.owed())
	if model.ReportsWithheldRefreshes.In(r.l.Whole.Edition) {
		report.Withheld = report.ListWithheld()
	}
	if ctx.Err() != nil && (exit.StoppedShort(r.results) || r.scope.NeedsVerdict()) {
		r.end.Cause = context.Cause(ctx)
	}
	r.end.Denied = exit.AllDenied(r.results)
	if r.Mode == mode.Plan && r.end.Denied {
		r.end.Refused = exit.RefuseForbiddenGuards(r.results, report.Resources)
	}
	r.reportGate()
	if r.isRehearsal() && r.isComplete() {
		r.end.Refused = r.checkRehearsal()
	}
	if differs, ok := errors.AsType[*engine.ErrDiffers](r.err); ok {
		cause := differs.Error()
		if planned := r.saved.Dir; planned != r.l.Source.Dir {
			cause += fmt.Sprintf(" (planned in %s, applied in %s)", planned, r.l.Source.Dir)
		}
		r.end.Refused = r.refuseStale(cause)
		r.err = nil
	}
}

// reportGate makes a closed gate the reason why the run has ended.
func (r *run) reportGate() {
	if errors.Is(r.err, scope.ErrBarred) {
		r.end.Refused = &exit.Refusal{Code: exit.Failed, Err: scope.ErrBarred}
		r.err = nil
	}
}

// isComplete reports whether no error, signal or refusal has ended the run.
func (r *run) isComplete() bool { return r.err == nil && r.end.Cause == nil && r.end.Refused == nil }

// record saves a complete plan, or what an apply leaves for later runs, and closes the state.
func (r *run) record() {
	err := r.err
	if r.Mode == mode.Apply {
		err = r.saveState()
	} else if r.isComplete() {
		err = r.savePlan()
	}
	r.end.Unwritten = err
	r.closeState()
}

// closeState completes the report, stores it in the history, and releases the lock. It redacts the masked
// values first, because a command can mask a value that an earlier part of the report contains.
func (r *run) closeState() {
	r.end.Finish()
	r.l.Report = r.Masks.RedactReport(r.l.Report)
	r.state.close(&r.end)
}

// saveState saves all that it can of what an apply leaves for later runs. Its error includes that of the run.
func (r *run) saveState() error {
	history := r.saveHistory()
	tally := r.count(r.l, r.results[:len(r.l.Manifest.Resources)])
	inputs := r.state.saveInputs(r.l)
	name := r.finishVisit()
	kept := r.saveKeptGates()
	records := r.supervisor.Close()
	questions := r.saveQuestions()
	return errors.Join(cmp.Or(r.err, history), tally, inputs, name, kept, records, questions)
}
