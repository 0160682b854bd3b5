package walk

import (
	"cmp"
	"context"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Some decisions need the answer of a resource before or after its turn. probe asks one resource, and
// Foresee asks several in their order.

// probe checks a resource out of its turn. It changes nothing, but a caller may act on the decision:
// the handover stops the units that it names, and a purge takes the entries that its directory lists.
func probe(ctx context.Context, spec model.Spec, ask model.Ask) (model.Decision, error) {
	ask.IsAside = true
	return spec.Check(ctx, ask)
}

// probeDeclared probes a declared resource with the answers that the walk gives it at its turn.
func (w *Walk) probeDeclared(ctx context.Context, n int, ask model.Ask) (model.Decision, error) {
	t := engine.Task{Resource: w.node(n), Index: n, Ask: ask}
	w.prepare(ctx, &t)
	return probe(ctx, t.Resource.Spec, t.Ask)
}

// askAfter returns the ask for a probe of a declared resource that has ended with a result.
func (w *Walk) askAfter(n int, o *model.Result) model.Ask {
	return model.Ask{ID: o.ID, LastState: cmp.Or(o.LastState, w.opts.Memory.LastStateOf(w.node(n)))}
}

// askBefore returns the ask for a probe of a removal before its turn. asking is the ask of the node that has its turn.
func (r *removal) askBefore(asking model.Ask) model.Ask {
	return model.Ask{
		ID: r.resource.ID(), Preview: true, NeedsReversal: r.walk.run.NeedsReversal(),
		SkipGuards: asking.SkipGuards, Owner: asking.Owner,
	}
}

// predict returns the decision of a removal before its turn. asking is as in askBefore.
func (r *removal) predict(ctx context.Context, asking model.Ask) model.Decision {
	d, err := probe(ctx, r, r.askBefore(asking))
	if err != nil { // the removal reports it at its turn
		d.Act = false
	}
	return d
}

// Foresee plans resources outside of a walk, and returns their results. It records nothing and shows nothing.
// opts.Act is engine.Preview, or a function that ends in it.
func Foresee(ctx context.Context, plan *model.Plan, opts engine.Options) []model.Result {
	opts.Journal = engine.NoJournal{}
	opts.Now = time.Now
	results, _ := engine.Run(ctx, plan, opts) // only a journal or a saved plan makes an error
	return results
}

// foreseeRest plans the nodes that the walk has yet to reach, and keeps the results in w.foreseen. Only the first
// call makes a plan.
func (w *Walk) foreseeRest(ctx context.Context, skipGuards bool) {
	if w.foreseen != nil {
		return
	}
	preview := func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		w.prepare(ctx, &t)
		return engine.Preview(ctx, t)
	}
	plan := &model.Plan{Manifest: w.Schedule.Manifest, Whole: w.whole, Memory: w.opts.Memory, Done: w.listEnded()}
	w.foreseen = Foresee(ctx, plan, engine.Options{Act: preview, SkipGuards: skipGuards})
}
