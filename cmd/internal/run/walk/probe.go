package walk

import (
	"cmp"
	"context"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Some decisions need the result of a resource's Check before or after the resource is processed. probe checks one
// resource, and Predict checks several in dependency order.

// checker is a declared *model.Resource, whose Check runs its guards, or the model.Spec of a removal step.
type checker interface {
	Check(context.Context, model.Ask) (model.Decision, error)
}

// probe calls a resource's Check out of order. It changes nothing, but callers may act on the result: the handover stops
// the listed units, and a purge deletes the entries that its directory listed.
func probe(ctx context.Context, target checker, ask model.Ask) (model.Decision, error) {
	if !ask.Purpose.IsOutOfOrder() {
		ask.Purpose = model.ForProbe
	}
	return target.Check(ctx, ask)
}

// prepare fills in t for a Check out of order, of either a declared resource or a removal.
func (w *Walk) prepare(ctx context.Context, t *engine.Node) {
	if r := w.removalAt(t.Index); r != nil {
		r.prepare(ctx, t)
		return
	}
	w.prepareAsk(t)
}

// probeDeclared checks declared resource n out of order, with the same inputs as when it is processed normally.
func (w *Walk) probeDeclared(ctx context.Context, n int, ask model.Ask) (model.Decision, error) {
	t := engine.Node{Resource: w.node(n), Index: n, Ask: ask}
	w.prepare(ctx, &t)
	return probe(ctx, t.Resource, t.Ask)
}

// askAfter returns the Check input for rechecking resource n, which finished with result o.
func (w *Walk) askAfter(n int, o *model.Result) model.Ask {
	return model.Ask{ID: o.ID, Last: model.LastRun{State: cmp.Or(o.LastState, w.opts.Memory.LastStateOf(w.node(n)))}}
}

// askBefore returns the Check input for checking removal r early. asking is the input of the node being processed.
func (r *removal) askBefore(asking model.Ask) model.Ask {
	return model.Ask{
		ID: r.resource.ID(), NeedsReversal: r.walk.run.NeedsReversal(),
		Preview: true, SkipGuards: asking.SkipGuards,
		Owner: asking.Owner,
	}
}

// predict runs the Check of removal r early. asking is as in askBefore.
func (r *removal) predict(ctx context.Context, asking model.Ask) model.Decision {
	d, err := probe(ctx, r, r.askBefore(asking))
	if err != nil { // the removal reports the error when it runs
		d.Act = false
	}
	return d
}

// Predict plans resources outside a Walk and returns their results, without recording or displaying anything. opts.Act must
// be engine.Preview or a wrapper around it.
func Predict(ctx context.Context, plan *model.Plan, opts engine.Options) []model.Result {
	opts.Journal = engine.NoJournal{}
	opts.Now = time.Now
	opts.Act = abandonIfBlocked(opts.Act)
	results, _ := engine.Run(ctx, plan, opts) // only a journal or a saved plan can cause an error
	return results
}

// planRemaining plans the nodes not processed yet, and stores the results in w.pruning.predictedResults. Later calls
// do nothing.
func (w *Walk) planRemaining(ctx context.Context, skipGuards bool) {
	if w.pruning.predictedResults != nil {
		return
	}
	preview := func(ctx context.Context, t engine.Node) (model.Result, engine.Rest) {
		w.prepare(ctx, &t)
		return engine.Preview(ctx, t)
	}
	plan := &model.Plan{Manifest: w.Schedule.Manifest, Whole: w.whole, Memory: w.opts.Memory, Done: w.listEnded()}
	opts := engine.Options{Act: preview, SkipGuards: skipGuards, Forced: w.opts.Engine.Forced}
	w.pruning.predictedResults = Predict(ctx, plan, opts)
}

// isPartOfPair reports whether node n is an opener, a closer, or between the two. Such a node is not rechecked, because its
// Check may need what the closer has ended, such as a login.
func (w *Walk) isPartOfPair(n int) bool { return w.node(n).Pair != nil || w.inside[w.node(n).ID()] }

func listInside(m *model.Manifest) map[string]bool {
	inside := map[string]bool{}
	for n := range m.Resources {
		if r := &m.Resources[n]; r.IsCloser() {
			for _, id := range r.Pair.Inside {
				inside[id] = true
			}
		}
	}
	return inside
}
