package walk

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/run/declaredfacts"
	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Options are what a walk needs beside its run and its schedule.
type Options struct {
	Engine     engine.Options // its Watch is told of the resources of Schedule.ListReported
	Memory     model.Memory
	BackupDir  string
	Replay     func() model.Memory   // returns the state as it is by now
	Guards     *declaredfacts.Guards // nil for a manifest without facts
	Supervisor Supervisor
}

// Walk is one pass of a run. Its nodes are numbered as the resources of Schedule.Manifest.
type Walk struct {
	// Schedule is what is walked.
	Schedule *schedule.Schedule
	// Decisions are the results as a saved plan binds them: a purge apart from its directory.
	Decisions []model.Result
	// Notes are for the report.
	Notes model.Problems

	run  *scope.Run
	opts Options

	// These are parts of Schedule.
	records  *prune.Records
	whole    *model.Manifest  // with the resources that are not selected
	declared []model.Resource // the selected resources, which are the first nodes
	isPlan   bool
	pruneNow bool

	ledger   *prune.Ledger                        // nil for a run that records nothing
	removals []*removal                           // the nodes after the declared ones
	owners   map[string]func(model.Object) string // Ask.Owner by type

	working   sync.RWMutex // read by each node that checks or acts; see waitUntilAlone
	outOfTurn sync.Mutex   // locked while a node stops, starts or puts back the object of another node

	progress progress
	handover handover
	guards   guardAnswers
	looks    looks
	batches  batches
	uses     useCache
	limit    limit
	units    unitWatch

	outcomes     model.Outcomes            // of a plan
	packaged     map[string][]model.Object // see findPackaged
	skippedEdits sync.Map                  // see hasEdit
	foreseen     []model.Result            // see foreseeRest
	secondNotes  map[int]string            // by node: why the second walk has looked at it
	isCutShort   bool                      // see closeAfterStop
}

// New returns the walk of a schedule.
func New(run *scope.Run, s *schedule.Schedule, opts Options) *Walk {
	w := &Walk{
		Schedule: s,
		run:      run,
		opts:     opts,
		records:  s.Records,
		whole:    s.Records.Options.Whole,
		declared: s.Input.Selected.Resources,
		isPlan:   s.Input.IsPlan,
		pruneNow: s.Input.PruneNow,
		owners:   map[string]func(model.Object) string{},
	}
	w.progress.results = make([]*model.Result, len(s.Manifest.Resources))
	w.looks.seen = make([]int64, len(s.Manifest.Resources))
	w.guards.due = map[int]bool{}
	w.handover.walk = w
	for _, typ := range s.Records.Options.Types {
		w.owners[typ.Name] = func(o model.Object) string { return s.FindOwner(o, typ.Name, false) }
	}
	for _, r := range s.Removals {
		w.removals = append(w.removals, newRemoval(w, r))
	}
	return w
}

// Run walks the schedule, and returns a result for each resource of ListReported. With stop, an error of
// the state, it reaches no further resource.
func (w *Walk) Run(ctx context.Context, stop error) (results []model.Result, err error) {
	if w.opts.Engine.RemembersState && stop == nil {
		w.ledger, stop = w.records.Open(w.opts.Engine.Journal, w.Schedule.Manifest)
		w.ledger.OnDrop = w.backUpRecord
	}
	if stop != nil {
		stopped, cancel := context.WithCancelCause(ctx)
		cancel(fmt.Errorf("the run stopped: %w", stop))
		ctx = stopped
	}
	w.recallObjects(ctx)
	w.handover.recall()
	w.findPackaged(ctx)

	opts := w.opts.Engine
	opts.Act = w.act
	opts.WarningsFail = w.run.Strict
	opts.Watch = w.follow(ctx, opts.Watch)
	opts.Outcomes = &w.outcomes
	plan := w.makePlan(w.opts.Memory, w.Schedule.Input.Done)
	plan.Later = w.Schedule.ListLater()
	w.beginBatches(ctx, false, func(n int) bool {
		id := w.node(n).ID()
		_, isDone := plan.Done[id]
		return !isDone && !plan.Later[id]
	})
	w.Decisions, err = engine.Run(ctx, plan, opts)
	w.batches.end()
	if err == nil && opts.FailFast && ctx.Err() == nil {
		err = w.closeAfterStop(ctx, opts)
	}

	w.handover.finish(ctx)
	w.reportEarlyPurges()
	if err == nil {
		err = w.walkAgain(ctx)
	}
	if err == nil {
		w.lookAgain(ctx)
		w.review(opts.Outcomes)
		w.advise(ctx, opts.Outcomes.Foresight())
	}
	return w.mergePurges(), cmp.Or(stop, err)
}

// makePlan returns the nodes for the engine, which passes over those that have a result in done.
func (w *Walk) makePlan(memory model.Memory, done map[string]model.Result) *model.Plan {
	return &model.Plan{Manifest: w.Schedule.Manifest, Whole: w.whole, Memory: memory, Run: w.run.Report().Run, Done: done}
}

// node returns the node with a number, with the edges that the schedule has added.
func (w *Walk) node(n int) *model.Resource { return &w.Schedule.Manifest.Resources[n] }

func (w *Walk) kindOf(n int) schedule.Kind { return w.Schedule.Nodes[n].Kind }

func (w *Walk) noteRun(message, suggestion string) {
	advice := model.Advice{Message: message, Suggestion: suggestion}
	w.Notes = append(w.Notes, model.Problem{Advice: advice, Note: true})
}

// alertRun adds a note that --quiet prints too.
func (w *Walk) alertRun(message, suggestion string) {
	w.noteRun(message, suggestion)
	w.Notes[len(w.Notes)-1].IsAlert = true
}
