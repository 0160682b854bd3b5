package prune

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// hold lets a step act only while no declared resource has failed, or is known to fail later.
func (p *Run) hold(ctx context.Context, act engine.Act, t engine.Task, s *step) (model.Result, engine.Rest) {
	o, rest := act(ctx, t)
	p.soften(s, &o)
	if p.First || rest == nil && !o.Pending && o.Stop == nil || p.isReplaced(s) {
		return o, rest
	}
	failure, verb := p.findFailure(s, p.listTroubled(), hasFailed), "has failed"
	if failure == nil && s.isEarly {
		failure, verb = p.findFailure(s, p.lookAhead(ctx, t.Ask), willFail), "would fail"
	}
	if failure != nil {
		s.waits = cmp.Or(failure.RootCause, failure.ID)
		return model.Result{ID: o.ID, Status: model.Skipped, RootCause: s.waits, Reason: "its removal waits, because " + s.waits + " " + verb}, nil
	}
	if doubt := p.findFailure(s, p.listTroubled(), mayFail); doubt != nil && o.Status == model.WouldRun {
		o.Status, o.Refreshes, o.Reason = model.MayRun, model.Maybe, "will be removed, unless "+doubt.ID+" fails"
		o.Causes = append(o.Causes, model.Cause{Kind: model.CauseUpstream, Object: model.Object{Kind: model.ObjectResource, Name: doubt.ID}})
	}
	return o, rest
}

// soften lets a saved plan accept that an object in use stays, and makes a purge as uncertain as
// its directory.
func (p *Run) soften(s *step, o *model.Result) {
	if o.Stop != nil && s.inUse != "" {
		o.Status, o.Stop = model.Stable, nil
	}
	if s.of == nil && p.resultOf(s.dir).Status == model.MayRun && o.Status != model.Failed {
		o.Status, o.Refreshes = model.MayRun, model.Maybe
	}
}

func hasFailed(o *model.Result) bool { return o.Status == model.Failed }

func willFail(o *model.Result) bool { return hasFailed(o) || o.Pending && o.Fails == model.Yes }

func mayFail(o *model.Result) bool { return o.Pending && o.Fails != model.No }

// trouble is a declared resource that has not succeeded, or may not.
type trouble struct {
	index int
	*model.Result
}

func isTroubled(r *model.Resource, o *model.Result) bool {
	return !r.Removal && (o.Blocks() && o.Status != model.NotReached || mayFail(o) && !r.IgnoreFailure)
}

// findFailure returns the first result that keeps a step from acting, or nil.
func (p *Run) findFailure(s *step, troubles []trouble, fails func(*model.Result) bool) *model.Result {
	for _, t := range troubles {
		r := &p.walked.Resources[t.index]
		isBlocked := !t.Pending && !hasFailed(t.Result)
		switch {
		case !fails(t.Result) && !isBlocked:
		case p.isNeeded(s, t.index), !isBlocked && !p.isOlder(r, s):
			return t.Result
		}
	}
	return nil
}

// isNeeded reports whether a resource has to succeed before a step, however long it has failed: it
// is the successor of the object, or one that gets its place depends on it.
func (p *Run) isNeeded(s *step, n int) bool {
	r := &p.walked.Resources[n]
	declared := func(l *leftover) bool { return l != nil && (l.ID == r.ID() || l.ID == r.AliasID()) }
	if declared(s.of) || slices.ContainsFunc(s.covers, declared) || slices.Contains(s.heirs, n) {
		return true
	}
	if (r.Type == p.walked.Resources[s.index].Type || slices.Contains(s.successors, n)) && !p.hasSucceeded(r) {
		return true
	}
	return slices.ContainsFunc(s.heirs, func(heir int) bool {
		return slices.ContainsFunc(p.walked.Resources[heir].Upstream, func(e model.Edge) bool { return e.On == n })
	})
}

// isOlder reports whether a resource has failed since before the object of a step left.
func (p *Run) isOlder(r *model.Resource, s *step) bool {
	since, fails := p.standing.Failing[p.Redact(r.ID())]
	if s.of != nil {
		return fails && since < s.of.Left
	}
	left := cmp.Or(p.standing.Waiting[p.Redact(p.walked.Resources[s.dir].ID())], p.Now)
	return fails && since < left && !slices.ContainsFunc(s.covers, func(l *leftover) bool {
		return l.step >= 0 && p.stepAt(l.step).waits == r.ID()
	})
}

// isReplaced reports whether the transaction of a declared package has taken the package of a step
// along. The step then only reports that.
func (p *Run) isReplaced(s *step) bool {
	if s.of == nil || s.of.Kind != model.ObjectPackage {
		return false
	}
	removes := func(change string) bool { return strings.HasPrefix(change, "- "+s.of.Name+" ") }
	return slices.ContainsFunc(s.successors, func(n int) bool {
		o := p.resultOf(n)
		return o != nil && !o.Blocks() && o.Change.Shared != nil && slices.ContainsFunc(o.Change.Shared.Steps, removes)
	})
}

// lookAhead returns the troubles of the resources that the walk has yet to reach. The first step
// that asks makes a plan of them.
func (p *Run) lookAhead(ctx context.Context, ask model.Ask) []trouble {
	if p.foreseen == nil {
		m, acted := p.listRemaining()
		preview := func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
			t.Ask.Acted = acted[""] - acted[t.Resource.Type] // as in the walk, so that no type trusts an old answer
			return engine.Preview(ctx, t)
		}
		opts := engine.Options{Act: p.answerOwner(preview), SkipGuards: ask.SkipGuards, Journal: engine.NoJournal{}, Now: time.Now}
		p.foreseen, _ = engine.Run(ctx, &model.Plan{Manifest: m, Whole: p.Whole, Memory: p.memory}, opts) // it has no journal and no saved plan
		for n := range p.foreseen {
			if o := &p.foreseen[n]; o.Status != model.Skipped && isTroubled(&m.Resources[n], o) {
				p.ahead = append(p.ahead, trouble{n, o})
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(p.ahead), func(t trouble) bool { return p.resultOf(t.index) != nil })
}

// listRemaining returns the manifest of the walk, in which the resources that have ended or will be
// skipped are off. acted counts those that have acted by type, and under "" all of them.
func (p *Run) listRemaining() (m *model.Manifest, acted map[string]int) {
	m, acted = new(*p.walked), map[string]int{}
	m.Resources = slices.Clone(m.Resources)
	blocks := make([]bool, len(m.Resources))
	for _, n := range m.Order {
		r, o := &m.Resources[n], p.resultOf(n)
		blocks[n] = o != nil && o.Blocks() || slices.ContainsFunc(r.Upstream, func(e model.Edge) bool { return blocks[e.On] })
		if blocks[n] || o != nil && !o.Pending {
			r.Off = "it has ended"
		}
		if o != nil && o.Acted {
			acted[""]++
			acted[r.Type]++
		}
	}
	return m, acted
}

// revealFailure turns the result of a resource into its foreseen failure, if that failure has made
// a step wait and the resource was skipped for it.
func (p *Run) revealFailure(n int, o *model.Result) {
	if o.Status != model.Skipped || o.RootCause != o.ID || p.foreseen == nil {
		return
	}
	foreseen := &p.foreseen[n]
	o.Status, o.RootCause, o.Reason, o.NotPermitted = model.Failed, "", foreseen.Reason, foreseen.NotPermitted
	if last := len(foreseen.Warnings) - 1; !hasFailed(foreseen) && last >= 0 {
		o.Reason = foreseen.Warnings[last] // the obstacle
	}
}
