package prune

import (
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// room holds the departing units that were stopped, because their successors may need their ports.
type room struct {
	stopping  sync.Mutex
	suspended []suspension
	asked     map[*step]bool
}

type suspension struct {
	step   *step
	unit   model.Object
	resume func(ctx context.Context, force bool) error
}

// makeRoom returns the work of a declared resource that is going to act. If that work may start a
// daemon, the departing ones are stopped for it. A package that a declared service follows first
// tries without: the old daemon then serves until the new one is configured.
func (p *Run) makeRoom(ctx context.Context, t engine.Task, o *model.Result, rest engine.Rest) engine.Rest {
	isService := ownsKind(t.Resource, model.ObjectUnit)
	if p.First || o.Fails != model.No || !mayStartDaemon(o, isService) {
		return rest
	}
	isRetry := !isService && p.isFollowedByService(t.Resource)
	if rest == nil {
		if !isRetry {
			o.Notes = append(o.Notes, p.announceStops(ctx, t.Ask)...)
		}
		return nil
	}
	return func(ctx context.Context, stage model.Stage) model.Result {
		if isRetry {
			if first := rest(ctx, stage); first.Status != model.Failed || !first.Began || len(p.suspend(ctx, t.Ask)) == 0 {
				return first
			}
		}
		stopped := p.suspend(ctx, t.Ask)
		result := rest(ctx, stage)
		if result.Status == model.Failed || result.Status == model.Interrupted {
			p.resume(ctx, true, &result)
		} else if len(stopped) > 0 {
			result.Notes = append(result.Notes, "stopped "+model.ListPaths(stopped)+" first")
		}
		return result
	}
}

// announceStops returns the notes of a plan about the units that suspend would stop.
func (p *Run) announceStops(ctx context.Context, ask model.Ask) (notes []string) {
	p.stopping.Lock()
	defer p.stopping.Unlock()
	for _, s := range p.steps {
		if p.findRival(ctx, ask, s) != nil {
			notes = append(notes, "stops "+s.of.String()+" first, and starts it again if this fails")
		}
	}
	return notes
}

// mayStartDaemon reports whether a resource installs a package, or starts or refreshes a service.
func mayStartDaemon(o *model.Result, isService bool) bool {
	has := func(how model.TraceKind, kind string) bool {
		return slices.ContainsFunc(o.Traces, func(t model.Trace) bool { return t.How == how && t.Kind == kind })
	}
	return isService && !has(model.TraceGone, model.ObjectUnit) || has(model.TraceCreated, model.ObjectPackage)
}

func (p *Run) isFollowedByService(r *model.Resource) bool {
	follows := make([]bool, len(p.walked.Resources))
	for _, n := range p.walked.Order {
		next := &p.walked.Resources[n]
		follows[n] = next == r || slices.ContainsFunc(next.Upstream, func(e model.Edge) bool { return follows[e.On] })
		if follows[n] && ownsKind(next, model.ObjectUnit) {
			return true
		}
	}
	return false
}

// findRival returns the decision of a step that is going to stop units later, or nil. It answers
// once for each step.
func (p *Run) findRival(ctx context.Context, ask model.Ask, s *step) *model.Decision {
	if s.of == nil || s.of.Kind != model.ObjectUnit && s.of.Kind != model.ObjectPackage {
		return nil
	}
	if p.asked[s] || p.resultOf(s.index) != nil || p.findFailure(s, p.listTroubled(), hasFailed) != nil {
		return nil
	}
	p.asked[s] = true
	d := s.predict(ctx, ask)
	if !d.Act || len(d.Stops) == 0 {
		return nil
	}
	return &d
}

// suspend stops the units of the steps that are still to come, and returns their names.
func (p *Run) suspend(ctx context.Context, ask model.Ask) (names []string) {
	p.stopping.Lock()
	defer p.stopping.Unlock()
	at := slices.IndexFunc(p.Types, func(t model.Type) bool { return t.Usage.Suspend != nil })
	decisions := make([]*model.Decision, len(p.steps))
	for i := 0; at >= 0 && i < len(p.steps); i++ { // before any is stopped: a package and a service may have the same unit
		decisions[i] = p.findRival(ctx, ask, p.steps[i])
	}
	for i, d := range decisions {
		for j := 0; d != nil && j < len(d.Stops); j++ {
			s := p.steps[i]
			resume, err := p.Types[at].Usage.Suspend(ctx, d.Stops[j])
			if resume != nil { // after an error the successor tries all the same
				p.suspended, names = append(p.suspended, suspension{s, d.Stops[j], resume}), append(names, d.Stops[j].Name)
			}
			if resume != nil && err == nil && s.of.Kind == model.ObjectUnit {
				s.stopped = d
			}
		}
	}
	return names
}

// resume starts the suspended units again whose steps have not removed them, and says so in a result.
func (p *Run) resume(ctx context.Context, force bool, report *model.Result) {
	p.stopping.Lock()
	defer p.stopping.Unlock()
	for _, u := range p.suspended {
		if o := p.resultOf(u.step.index); o != nil && o.Status == model.Changed {
			continue
		}
		u.step.stopped = nil
		if err := u.resume(context.WithoutCancel(ctx), force); err != nil {
			report.Warn(u.unit.Name + " was stopped for its successor, and does not run again: " + err.Error())
		} else if force {
			report.Notes = append(report.Notes, "stopped "+u.unit.Name+" first, and started it again")
		}
	}
	p.suspended = nil
}

// resumeRemaining starts the units again whose removal has not taken place after all.
func (p *Run) resumeRemaining(ctx context.Context) {
	var said model.Result
	p.resume(ctx, false, &said)
	for _, warning := range said.Warnings {
		p.Notes = append(p.Notes, model.Problem{Advice: model.Advice{Message: warning}})
	}
}

// undoOnFailure returns work after whose failure the objects that made room for it come back.
func (p *Run) undoOnFailure(r *model.Resource, rest engine.Rest) engine.Rest {
	if rest == nil {
		return nil
	}
	return func(ctx context.Context, stage model.Stage) model.Result {
		o := rest(ctx, stage)
		if o.Status == model.Failed || o.Status == model.Interrupted {
			p.undoRemovals(ctx, r, &o)
		}
		return o
	}
}

// undoRemovals brings back the objects that were removed for a resource that has failed, unless another heir has
// the place by now.
func (p *Run) undoRemovals(ctx context.Context, r *model.Resource, o *model.Result) {
	p.stopping.Lock()
	defer p.stopping.Unlock()
	isFailed := func(n int) bool { return &p.walked.Resources[n] == r }
	hasActed := func(n int) bool { done := p.resultOf(n); return done != nil && done.Status == model.Changed }
	var back []string
	for _, n := range slices.Backward(p.walked.Order) {
		s := p.stepAt(n)
		if p.First || s == nil || s.undo == nil || !slices.ContainsFunc(s.heirs, isFailed) || slices.ContainsFunc(s.heirs, hasActed) {
			continue
		}
		err := s.undo(context.WithoutCancel(ctx))
		if s.undo = nil; err == nil {
			s.waits, back = o.ID, append(back, s.of.String())
			err = p.ledger.write(func() []*model.Creation { return p.ledger.put(nil, s.of.Creation) })
		}
		if err != nil {
			o.Warn(s.of.String() + " was removed to make room, and is not back: " + err.Error())
		}
	}
	if len(back) > 0 {
		o.Notes = append(o.Notes, model.ListPaths(back)+" had to make room, and settle has put it back")
	}
}
