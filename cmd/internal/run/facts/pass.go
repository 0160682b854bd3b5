package facts

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Pass is one walk of a run. It has every resource of the manifest at its index, but those
// of earlier passes only repeat their results, and those of later passes do nothing.
type Pass struct {
	Manifest *model.Manifest
	IsLast   bool

	facts *Facts
	idle  []bool // by index; nil when the run has one pass
	held  []bool // by index: a directory whose purge is left to the last pass, and its result with it
}

// idle is the Spec of a resource that is not part of a pass.
type idle struct{ model.Spec }

func (idle) About() model.About { return model.About{} }

// NeedsPass reports whether an apply of a manifest has to stop and read a fact.
func (f *Facts) NeedsPass(m *model.Manifest) bool { return f.findFirstWaiting(m) >= 0 }

// findFirstWaiting returns the place in the order of the first resource whose facts can still be read, or -1.
func (f *Facts) findFirstWaiting(m *model.Manifest) int {
	if len(f.Unread) == 0 {
		return -1
	}
	return slices.IndexFunc(m.Order, func(n int) bool {
		w, ok := m.Resources[n].Spec.(*model.Waiting)
		return ok && w.Err == nil
	})
}

// NextPass returns the next pass over the selected resources. A plan has only one.
func (f *Facts) NextPass(m *model.Manifest, isApply bool) *Pass {
	p := &Pass{Manifest: m, IsLast: !isApply || !f.NeedsPass(m), facts: f}
	if p.IsLast && len(f.done) == 0 {
		return p
	}
	p.idle = make([]bool, len(m.Resources))
	if !p.IsLast {
		p.idle = f.markLater(m, f.findFirstWaiting(m))
	}
	p.held = make([]bool, len(m.Resources))
	walked := *m
	walked.Resources, p.Manifest = slices.Clone(m.Resources), &walked
	for n := range walked.Resources {
		r := &walked.Resources[n]
		o, isDone := f.done[r.ID()]
		p.held[n] = f.postponed[r.ID()]
		if p.idle[n] = p.idle[n] || isDone; !p.idle[n] {
			continue
		}
		r.Spec, r.Objects, r.Off = idle{r.Spec}, nil, ""
		if o.Status != model.Skipped { // which is skipped again, so that its dependents name the same failure
			r.Upstream = nil
		}
	}
	return p
}

// markLater marks the resources that are left to a later pass: those from the first waiting one on, so that the
// order of the file holds. A purge ends the pass too, because it has to know all paths of the manifest. The
// subscribers of a removal are left too, with their dependents. The resources that the waiting one depends on are never left.
func (f *Facts) markLater(m *model.Manifest, first int) []bool {
	end := first
	if purge := slices.IndexFunc(m.Order[:first], func(n int) bool { return f.postponed[m.Resources[n].ID()] }); purge >= 0 {
		end = purge
	}
	later := make([]bool, len(m.Resources))
	for at, n := range m.Order {
		r := &m.Resources[n]
		later[n] = at >= end || f.AfterPruning[r.ID()] || slices.ContainsFunc(r.Upstream, func(e model.Edge) bool { return later[e.On] })
	}
	for at := first; at >= 0; at-- {
		if n := m.Order[at]; at == first || !later[n] {
			for _, e := range m.Resources[n].Upstream {
				later[e.On] = false
			}
		}
	}
	return later
}

func purges(r *model.Resource) bool {
	return r.Footprint.Purge != nil && r.Off == ""
}

// Idle says by index which resources are not part of the pass. It is nil when all are.
func (p *Pass) Idle() []bool { return p.idle }

// PostponePurges turns the purges of a manifest off unless its next pass is the last one. A purge
// has to know all paths, and the directory itself may be needed earlier.
func (f *Facts) PostponePurges(m *model.Manifest) {
	if !f.NeedsPass(m) {
		return
	}
	m.Resources = slices.Clone(m.Resources)
	if f.postponed == nil {
		f.postponed = map[string]bool{}
	}
	for n := range m.Resources {
		if r := &m.Resources[n]; purges(r) {
			f.postponed[r.ID()], r.Footprint.Purge = true, nil
		}
	}
}

// Act returns an act that leaves out the resources of other passes.
func (p *Pass) Act(act engine.Act) engine.Act {
	if p.idle == nil {
		return act
	}
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		if _, isIdle := t.Resource.Spec.(idle); !isIdle {
			return act(ctx, t)
		}
		o := p.facts.done[t.ID] // of a later one, that it was not reached
		if p.IsLast && p.facts.postponed[t.ID] && !o.Blocks() {
			_, _ = t.Resource.Spec.Check(ctx, t.Ask) // it lists the entries for its purge, which has none after an error
		}
		o.ID, o.Acted, o.Settles, o.LastState, o.Traces, o.Stop = t.ID, false, false, "", nil, nil // the journal has all that
		return o, nil
	}
}

// Watch returns a watch that is told only of the resources of this pass.
func (p *Pass) Watch(w engine.Watch) engine.Watch {
	if p.idle == nil {
		return w
	}
	started, finished := w.Started, w.Finished
	w.Started = func(n int) {
		if !p.idle[n] {
			started(n)
		}
	}
	w.Finished = func(n int, o *model.Result) {
		if p.held[n] && p.IsLast || !p.held[n] && !p.idle[n] {
			finished(n, o)
		}
	}
	return w
}

// Finish puts the results of earlier passes among those of this one. It reports whether the run goes on.
func (p *Pass) Finish(results []model.Result, failFast bool) (goesOn bool) {
	if p.idle == nil {
		return false
	}
	if p.facts.done == nil {
		p.facts.done = make(map[string]model.Result, len(results))
	}
	goesOn = !p.IsLast
	for n := range results {
		o := &results[n]
		hasPurged := p.held[n] && p.IsLast && o.Status != model.NotReached
		if earlier, ok := p.facts.done[o.ID]; ok && !hasPurged {
			*o = earlier
		} else if !p.idle[n] {
			p.facts.done[o.ID] = *o
			goesOn = goesOn && o.Status != model.NotReached && (!failFast || o.Status != model.Failed || o.Ignored)
		}
	}
	return goesOn
}

// Done returns the results of the passes so far, by id.
func (f *Facts) Done() map[string]model.Result { return f.done }

// ReadAfterPass reads the facts of the waiting resources whose required resources have run. A required
// resource that is not selected counts as done.
func (f *Facts) ReadAfterPass(ctx context.Context, selected *model.Manifest) {
	used, ids := map[string]bool{}, selected.ListIDs()
	waiting := listWaiting(selected)
	for _, w := range waiting {
		for _, id := range w.Facts {
			used[id] = used[id] || w.Err == nil
		}
	}
	before := len(f.Readings)
	for _, fact := range f.Unread {
		isAhead := slices.ContainsFunc(fact.After, func(id string) bool { _, isDone := f.done[id]; return ids[id] && !isDone })
		if !used[fact.ID] || !f.isReadable(fact) || isAhead {
			continue
		}
		if at := slices.IndexFunc(fact.After, func(id string) bool { o, ok := f.done[id]; return ok && o.Blocks() }); at >= 0 {
			f.note(fact, model.Reading{Err: fmt.Errorf("%s %w", fact.After[at], errBlocked)})
		} else {
			f.note(fact, fact.Spec.Read(ctx))
		}
	}
	if len(f.Readings) == before { // another pass would end at the same resource
		f.Abandon(selected, errors.New("it uses a fact that cannot be read on this machine"))
	}
}

// ListResults returns the results of a run that an error has ended between two passes.
func (f *Facts) ListResults(m *model.Manifest, err error) []model.Result {
	results := make([]model.Result, len(m.Resources))
	for n := range results {
		var isDone bool
		if results[n], isDone = f.done[m.Resources[n].ID()]; !isDone {
			results[n] = model.Result{ID: m.Resources[n].ID(), Reason: "the run stopped: " + err.Error()}
		}
	}
	return results
}
