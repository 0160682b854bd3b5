// Package walk has the engine walk a schedule. The steps that it takes before and after each resource
// acts are listed in steps.go.
package walk

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/run/facts"
	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Options are what a walk needs beside its schedule.
type Options struct {
	engine.Options // its Watch is told of the resources of Schedule.ListReported
	Memory         model.Memory
	RunID          string
	Strict         bool // a warning fails its resource
	HasSavedPlan   bool
	Planned        map[string]model.SavedDecision // the decisions of that plan
	BackupDir      string
	Replay         func() model.Memory // returns the state as it is by now
	Guards         *facts.Guards       // nil for a manifest without facts
	Facts          *facts.Facts
	Supervisor     Supervisor
	Recorder       *undo.Recorder
	NeedsReversal  bool // as in model.Ask
	Again          bool // --again

	// PassGate is called before a node begins to change something. An error stops the walk. It may be nil.
	PassGate func(context.Context) error
}

// Walk is one pass of a run.
type Walk struct {
	*schedule.Schedule
	// Decisions are the results as a saved plan binds them: a purge apart from its directory.
	Decisions []model.Result
	// Notes are for the report.
	Notes model.Problems

	opts     Options
	ledger   *prune.Ledger // nil for a run that records nothing
	removals []*removal
	owners   map[string]func(model.Object) string // Ask.Owner by type

	ended    sync.Mutex // over the next four; follow fills them
	results  []*model.Result
	failures []failure
	guarded  []int // see noteGuarded
	count    int   // of the declared resources that have ended

	watching  sync.Once // see watchUnits
	unwatched error

	skippedEdits sync.Map // see findSkippedEdit

	isCutShort bool           // see closeAfterStop
	foreseen   []model.Result // see lookAhead
	working    sync.RWMutex   // read by each node that checks or acts; see waitUntilAlone
	daemons
	answers
	looks
	useCache
	limit
}

// New returns the walk of a schedule.
func New(s *schedule.Schedule, opts Options) *Walk {
	w := &Walk{Schedule: s, opts: opts, owners: map[string]func(model.Object) string{}}
	w.due, w.seen = map[int]bool{}, make([]int64, len(s.Manifest.Resources))
	for _, typ := range s.Records.Options.Types {
		w.owners[typ.Name] = func(o model.Object) string { return s.FindOwner(o, typ.Name, false) }
	}
	for _, r := range s.Removals {
		w.removals = append(w.removals, newRemoval(w, r))
	}
	w.results = make([]*model.Result, len(s.Manifest.Resources))
	return w
}

// Run walks the schedule, and returns a result for each resource of ListReported. With stop, an error of
// the state, it reaches no further resource.
func (w *Walk) Run(ctx context.Context, stop error) (results []model.Result, err error) {
	if w.opts.RemembersState && stop == nil {
		w.ledger, stop = w.Records.Open(w.opts.Journal, w.Manifest)
		w.ledger.OnDrop = w.backUpRecord
	}
	if stop != nil {
		stopped, cancel := context.WithCancelCause(ctx)
		cancel(fmt.Errorf("the run stopped: %w", stop))
		ctx = stopped
	}
	w.recallObjects(ctx)
	w.recallDaemons()
	opts := w.opts.Options
	opts.Act, opts.Watch, opts.Outcomes = w.act, w.follow(ctx, opts.Watch), &model.Outcomes{}
	plan := &model.Plan{Manifest: w.Manifest, Whole: w.Records.Options.Whole, Memory: w.opts.Memory, Run: w.opts.RunID, Done: w.Input.Done, Later: w.ListLater()}
	w.Decisions, err = engine.Run(ctx, plan, opts)
	if err == nil && opts.FailFast && ctx.Err() == nil {
		err = w.closeAfterStop(ctx, *plan, opts)
	}
	w.resumeRemaining(ctx)
	w.reportEarly()
	if err == nil {
		err = w.walkAgain(ctx)
	}
	if err == nil {
		w.lookAgain(ctx)
		w.review(opts.Outcomes)
	}
	return w.mergePurges(), cmp.Or(stop, err)
}

// follow returns a watch that notes the results. It shows a directory and its purge as one
// resource, which ends with the purge.
func (w *Walk) follow(ctx context.Context, shown engine.Watch) engine.Watch {
	if len(w.Nodes) == len(w.Input.Selected.Resources) {
		return shown
	}
	watch := engine.Watch{Output: shown.Output}
	hasPurge := func(n int) bool {
		return w.Nodes[n].Kind == schedule.KindResource && schedule.Purges(&w.Manifest.Resources[n])
	}
	watch.Started = func(n int) {
		if w.Nodes[n].Kind == schedule.KindPurge {
			shown.Started(w.RemovalAt(n).Dir)
		} else if !hasPurge(n) {
			shown.Started(n)
		}
	}
	watch.Finished = func(n int, o *model.Result) {
		w.revealFailure(n, o)
		w.note(n, o)
		switch {
		case w.Nodes[n].Kind == schedule.KindPurge:
			dir := w.RemovalAt(n).Dir
			shown.Finished(dir, new(mergePurge(*w.resultOf(dir), o)))
		case !hasPurge(n):
			shown.Finished(n, o)
		}
	}
	// A result of an earlier pass counts from its place in the order on. The resource may have failed
	// only because a removal before that place had to wait for a fact.
	watch.Passed = func(n int, o *model.Result) {
		w.putBack(ctx, n, o)
		w.note(n, o)
		if w.IsLast && hasPurge(n) && !o.Blocks() {
			w.listEntries(ctx, n)
		}
	}
	return watch
}

// listEntries has a directory of an earlier pass list the entries for its purge. The manifest was loaded again since then.
func (w *Walk) listEntries(ctx context.Context, dir int) {
	t := engine.Task{Resource: &w.Manifest.Resources[dir], Index: dir, Ask: model.Ask{ID: w.Nodes[dir].String()}}
	w.prepare(ctx, &t)
	_, _ = t.Resource.Spec.Check(ctx, t.Ask) // after an error the purge has no entries
}

func (w *Walk) note(n int, o *model.Result) {
	w.ended.Lock()
	defer w.ended.Unlock()
	w.results[n] = o
	w.noteGuarded(n, o)
	if w.Nodes[n].Kind == schedule.KindResource {
		w.count++
	}
	if isFailure(&w.Manifest.Resources[n], o) {
		at, _ := slices.BinarySearchFunc(w.failures, n, func(f failure, n int) int { return cmp.Compare(f.index, n) })
		w.failures = slices.Insert(w.failures, at, failure{n, o})
	}
}

// resultOf returns the result of a node, or nil before it has ended.
func (w *Walk) resultOf(n int) *model.Result {
	w.ended.Lock()
	defer w.ended.Unlock()
	return w.results[n]
}

// mergePurges returns the decisions with each purge in the result of its directory.
func (w *Walk) mergePurges() []model.Result {
	reported := len(w.ListReported())
	if reported == len(w.Decisions) {
		return w.Decisions
	}
	results := slices.Clone(w.Decisions[:reported])
	for n := reported; n < len(w.Decisions); n++ {
		dir := w.RemovalAt(n).Dir
		results[dir] = mergePurge(results[dir], &w.Decisions[n])
		if w.resultOf(dir) != nil && w.resultOf(n) == nil { // the walk has stopped between them
			w.opts.Watch.Finished(dir, &results[dir])
		}
	}
	return results
}

// mergePurge returns the result of a directory together with that of its purge.
func mergePurge(dir model.Result, purge *model.Result) model.Result {
	dir.Warnings, dir.Notes = slices.Concat(dir.Warnings, purge.Warnings), slices.Concat(dir.Notes, purge.Notes)
	isStable := dir.Status == model.Stable
	switch {
	case dir.Blocks() || dir.Status == model.Failed || purge.Status == model.Stable || purge.Status == model.MayRun && !purge.Pending:
		return dir
	case purge.Status == model.Skipped || purge.Status == model.NotReached:
		if isStable && purge.Status == model.Skipped {
			dir.Status, dir.Reason, dir.RootCause = purge.Status, purge.Reason, purge.RootCause
		}
		return dir
	}
	merged := *purge
	merged.ID, merged.Warnings, merged.Notes, merged.Guards = dir.ID, dir.Warnings, dir.Notes, dir.Guards
	if isStable {
		return merged
	}
	merged.Causes, merged.Diff, merged.Output = slices.Concat(dir.Causes, purge.Causes), dir.Diff+purge.Diff, dir.Output+purge.Output
	merged.Duration += dir.Duration
	if !purge.Blocks() && purge.Status != model.Failed {
		merged.Status, merged.Reason = dir.Status, dir.Reason+"; "+purge.Reason
	}
	return merged
}
