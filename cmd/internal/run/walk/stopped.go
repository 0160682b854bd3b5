package walk

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
)

// mayBeStopped reports whether a plan cannot tell that the onlyif of a resource is going to pass.
func mayBeStopped(o *model.Result) bool {
	return o.Status == model.MayRun && slices.ContainsFunc(o.Guards, func(g model.GuardResult) bool { return g.Property == "onlyif" })
}

// findStopped returns the id of the first resource whose onlyif keeps a removal from acting, or "".
func (w *Walk) findStopped(ctx context.Context, ask model.Ask, r *removal, isStopped func(*model.Result) bool) string {
	w.ended.Lock()
	guarded := slices.Clone(w.guarded)
	w.ended.Unlock()
	slices.Sort(guarded)
	hasDaemon := func(on *schedule.Removal) bool { return w.hasDaemon(ctx, ask, w.removalAt(on.Index)) }
	for _, n := range guarded {
		o := w.resultOf(n)
		if isStopped(o) && w.GuardDelays(n, len(o.RefreshedBy) > 0 || model.HasCause(o.Causes, model.CauseOwed), r.Removal, hasDaemon) {
			return o.ID
		}
	}
	return ""
}

// noteGuarded remembers the resources that findStopped looks at. The caller holds w.ended.
func (w *Walk) noteGuarded(n int, o *model.Result) {
	if w.Nodes[n].Kind == schedule.KindResource && (prune.IsStopped(o) || mayBeStopped(o)) {
		w.guarded = append(w.guarded, n)
	}
}

// hasDaemon reports whether a removal ends a unit that runs, or is stopped for a successor.
func (w *Walk) hasDaemon(ctx context.Context, ask model.Ask, r *removal) bool {
	if r.Of.Kind != model.ObjectUnit && r.Of.Kind != model.ObjectPackage {
		return false
	}
	w.stopping.Lock()
	defer w.stopping.Unlock()
	if r.endsDaemon == nil {
		isSuspended := slices.ContainsFunc(w.suspended, func(u model.Suspension) bool { return u.Of == r.Of.Key() })
		d := r.predict(ctx, ask)
		r.endsDaemon = new(isSuspended || d.Act && len(d.Stops) > 0)
	}
	return *r.endsDaemon
}
