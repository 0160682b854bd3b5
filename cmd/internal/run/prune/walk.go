package prune

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Run is the pruning of one run.
type Run struct {
	*survey
	// Manifest is Selected, with a step for each removal.
	Manifest *model.Manifest
	// Notes are for the report, once the run has finished.
	Notes model.Problems

	placed    *model.Manifest // Manifest, with a step for each purge
	walked    *model.Manifest // the same, as the current pass has it
	steps     []*step
	ledger    *ledger        // nil for a run that records nothing
	decisions []model.Result // see ListDecisions
	*progress
	room
	useCache
}

// New finds the objects that are left behind, updates the records of everything else, and adds the
// removals to the run.
func New(opts Options) (*Run, error) {
	opts.Selected = new(*opts.Selected) // the caller replaces it by Manifest
	found, err := newSurvey(opts)
	p := &Run{survey: found, Manifest: opts.Selected, placed: opts.Selected, walked: opts.Selected}
	p.addSteps()
	p.progress, p.asked = p.begin(model.Memory{}), map[*step]bool{}
	return p, err
}

// progress holds the results of a walk with steps so far.
type progress struct {
	ended    sync.Mutex // over the next three
	results  []*model.Result
	troubled []trouble
	count    int // of the declared resources that have ended

	memory   model.Memory
	foreseen []model.Result // see lookAhead
	ahead    []trouble
}

// Walk is engine.Run for a plan of Manifest. It answers Ask.Owner, records what resources create,
// and runs the steps as far as they are due. idle marks the resources that the plan has replaced,
// because they belong to another pass of the run.
func (p *Run) Walk(ctx context.Context, plan model.Plan, idle []bool, opts engine.Options) ([]model.Result, error) {
	p.walked, p.progress = p.placed, p.begin(plan.Memory)
	if idle != nil {
		m := *p.placed
		m.Resources, p.walked = slices.Clone(m.Resources), &m
		for n := range idle {
			if idle[n] {
				m.Resources[n] = plan.Manifest.Resources[n]
			}
		}
	}
	plan.Manifest = p.walked
	if !slices.ContainsFunc(p.walked.Resources, func(r model.Resource) bool { return len(r.Objects) > 0 || r.Removal }) {
		return engine.Run(ctx, &plan, opts) // commands alone: two more calls for each would cost 1 % of a converged run
	}
	if p.Journal != nil {
		p.ledger = &ledger{journal: p.Journal, walked: p.walked, sum: p.Sum, facts: p.facts, redact: p.Redact, initial: p.Creations}
		opts.Act = p.ledger.watch(opts.Act)
	}
	finished := opts.Watch.Finished
	if len(p.steps) > 0 {
		opts.Act, opts.Watch = p.supervise(opts.Act), p.follow(opts.Watch)
	}
	opts.Act = p.answerOwner(opts.Act)
	results, err := engine.Run(ctx, &plan, opts)
	p.resumeRemaining(ctx)
	if len(results) == len(p.Manifest.Resources) {
		return results, err
	}
	p.decisions, results = results, slices.Clone(results[:len(p.Manifest.Resources)])
	for _, s := range p.steps {
		if s.of != nil {
			continue
		}
		results[s.dir] = mergePurge(results[s.dir], &p.decisions[s.index])
		if finished != nil && p.resultOf(s.dir) != nil && p.resultOf(s.index) == nil { // the walk has stopped between them
			finished(s.dir, &results[s.dir])
		}
	}
	return results, err
}

// ListDecisions returns the results of Walk as a saved plan binds them: a purge apart from its directory.
func (p *Run) ListDecisions(results []model.Result) []model.Result {
	if p.decisions != nil {
		return p.decisions
	}
	return results
}

func (p *Run) begin(memory model.Memory) *progress {
	if len(p.steps) == 0 {
		return &progress{}
	}
	return &progress{memory: memory, results: make([]*model.Result, len(p.placed.Resources))}
}

// answerOwner returns an act that answers Ask.Owner.
func (p *Run) answerOwner(act engine.Act) engine.Act {
	owner := make(map[string]func(model.Object) string, len(p.Types))
	for _, typ := range p.Types {
		owner[typ.Name] = func(o model.Object) string { return p.nameOwner(o, typ.Name) }
	}
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		t.Ask.Owner = owner[t.Resource.Type]
		if s, ok := t.Resource.Spec.(*step); ok && s.of == nil {
			t.Ask.Owner = p.spareUsed(ctx, t.Ask)
		}
		return act(ctx, t)
	}
}

// supervise returns an act that holds steps back, and makes room for declared resources.
func (p *Run) supervise(act engine.Act) engine.Act {
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		if s, ok := t.Resource.Spec.(*step); ok {
			return p.hold(ctx, act, t, s)
		}
		o, rest := act(ctx, t)
		if rest != nil || o.Pending {
			rest = p.makeRoom(ctx, t, &o, rest)
		}
		if o.Status == model.Failed || o.Stop != nil {
			p.undoRemovals(ctx, t.Resource, &o)
		}
		return o, p.undoOnFailure(t.Resource, rest)
	}
}

// follow returns a watch that notes the results. It shows a directory and its purge as one
// resource, which ends with the purge.
func (p *Run) follow(w engine.Watch) engine.Watch {
	started, finished := w.Started, w.Finished
	isPurged := func(n int) bool {
		r := &p.placed.Resources[n]
		return r.Footprint.Purge != nil && r.Off == "" && !r.Removal
	}
	shown := func(n int) int {
		if s := p.stepAt(n); s != nil && s.of == nil {
			return s.dir
		}
		return n
	}
	w.Started = func(n int) {
		if started != nil && !isPurged(n) {
			started(shown(n))
		}
	}
	w.Finished = func(n int, o *model.Result) {
		p.note(n, o)
		if dir := shown(n); dir != n {
			o = new(mergePurge(*p.resultOf(dir), o))
		}
		if finished != nil && !isPurged(n) {
			finished(shown(n), o)
		}
	}
	return w
}

func (p *Run) note(n int, o *model.Result) {
	p.revealFailure(n, o)
	p.ended.Lock()
	defer p.ended.Unlock()
	if p.stepAt(n) == nil {
		p.count++
	}
	if p.results[n] = o; isTroubled(&p.walked.Resources[n], o) {
		at, _ := slices.BinarySearchFunc(p.troubled, n, func(t trouble, n int) int { return cmp.Compare(t.index, n) })
		p.troubled = slices.Insert(p.troubled, at, trouble{n, o})
	}
}

// resultOf returns the result of a resource, or nil before it has ended.
func (p *Run) resultOf(n int) *model.Result {
	p.ended.Lock()
	defer p.ended.Unlock()
	return p.results[n]
}

func (p *Run) countEnded() int {
	p.ended.Lock()
	defer p.ended.Unlock()
	return p.count
}

// listSucceeded returns the ids of the resources that are as declared by now, or in a plan will be.
func (p *Run) listSucceeded() map[string]bool {
	p.ended.Lock()
	defer p.ended.Unlock()
	ids := map[string]bool{}
	for _, o := range p.results {
		if o != nil && !o.Blocks() && !hasFailed(o) && !model.HasCause(o.Causes, model.CauseGuard) {
			ids[o.ID] = true
		}
	}
	return ids
}

func (p *Run) listTroubled() []trouble {
	p.ended.Lock()
	defer p.ended.Unlock()
	return slices.Clone(p.troubled)
}

// stepAt returns the step with an index of the walked manifest, or nil for a declared resource.
func (p *Run) stepAt(n int) *step {
	if n -= len(p.walked.Resources) - len(p.steps); n >= 0 {
		return p.steps[n]
	}
	return nil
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
	if merged.Duration += dir.Duration; !purge.Blocks() && purge.Status != model.Failed {
		merged.Status, merged.Reason = dir.Status, dir.Reason+"; "+purge.Reason
	}
	return merged
}
