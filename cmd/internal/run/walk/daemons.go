package walk

import (
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// daemons holds the departing units that were stopped, because their successors may need their ports.
type daemons struct {
	stopping  sync.Mutex
	suspended []model.Suspension // also those of a killed run
}

// recallDaemons takes over the units that a killed run has left stopped.
func (w *Walk) recallDaemons() {
	w.suspended = w.opts.Memory.Suspended
	if len(w.suspended) > 0 && !w.Input.IsPlan {
		w.suspended = w.opts.Replay().Suspended // an earlier pass may have started them
	}
	w.suspended = slices.Clone(w.suspended)
	for _, u := range w.suspended {
		if r := w.findRemoval(u); r != nil {
			r.wasStopped = r.Of.Kind == model.ObjectUnit
		}
	}
}

// findRemoval returns the removal for which a unit was stopped, or nil if this walk has none.
func (w *Walk) findRemoval(u model.Suspension) *removal {
	for _, r := range w.removals {
		if r.Of != nil && r.Of.Key() == u.Of {
			return r
		}
	}
	return nil
}

// findUsage returns the functions of the type that stops and starts units.
func (w *Walk) findUsage() (model.Usage, bool) {
	at := slices.IndexFunc(w.Records.Options.Types, func(t model.Type) bool { return t.Usage.Halt != nil })
	if at < 0 {
		return model.Usage{}, false
	}
	return w.Records.Options.Types[at].Usage, true
}

// mayNeedPorts reports whether a checked resource installs a package, or starts or refreshes a service. A package
// that a declared service follows tries first: the old daemon then serves until the new one is configured.
func (w *Walk) mayNeedPorts(t *engine.Task, o *model.Result) (mayNeed, triesFirst bool) {
	if len(w.removals) == 0 || w.Input.PruneNow || t.Resource.Removal || o.Fails != model.No || w.repeatsFailure(t.Resource) {
		return false, false
	}
	has := func(how model.TraceKind, kind string) bool {
		return slices.ContainsFunc(o.Traces, func(t model.Trace) bool { return t.How == how && t.Kind == kind })
	}
	if prune.OwnsKind(t.Resource, model.ObjectUnit) {
		return !has(model.TraceGone, model.ObjectUnit), false
	}
	if !has(model.TraceCreated, model.ObjectPackage) {
		return false, false
	}
	index := t.Index
	for n, follows := range w.ListDownstream(func(n int) bool { return n == index }) {
		triesFirst = triesFirst || follows && prune.OwnsKind(&w.Manifest.Resources[n], model.ObjectUnit)
	}
	return true, triesFirst
}

// repeatsFailure reports whether a resource has failed in the last apply, and nothing has changed for it since: neither
// the manifest nor an object in this run. The departing daemons were stopped for it then, in vain.
func (w *Walk) repeatsFailure(r *model.Resource) bool {
	if _, fails := w.Records.FailsSince(r); !fails || w.opts.Again || !w.Records.IsRepeated() {
		return false
	}
	for n := range w.Input.Selected.Resources {
		if o := w.resultOf(n); o != nil && (o.Status == model.Changed || o.Status == model.WouldRun) && len(w.Input.Selected.Resources[n].Objects) > 0 {
			return false
		}
	}
	return true
}

// announceStops tells a plan which units stopDaemons would stop.
func (w *Walk) announceStops(ctx context.Context, t *engine.Task, o *model.Result) {
	if !o.Pending {
		return
	}
	if mayNeed, triesFirst := w.mayNeedPorts(t, o); !mayNeed || triesFirst {
		return
	}
	w.stopping.Lock()
	defer w.stopping.Unlock()
	for _, r := range w.removals {
		if w.findDaemons(ctx, t.Ask, r) != nil {
			o.Notes = append(o.Notes, "stops "+r.Of.String()+" first, which has left the manifest and may hold a port, and starts it again if this fails")
		}
	}
}

// stopDaemons stops the departing daemons for a resource that may start one.
func (t *turn) stopDaemons(ctx context.Context) {
	if mayNeed, triesFirst := t.mayNeedPorts(&t.Task, &t.checked); mayNeed && !triesFirst {
		t.needsPorts, t.stopped = true, t.suspend(ctx, t.Ask)
	}
}

// retryWithoutDaemons gives a package that has failed beside the departing daemons another attempt.
func (t *turn) retryWithoutDaemons(ctx context.Context) {
	if t.result.Status != model.Failed || !t.result.Began {
		return
	}
	if _, triesFirst := t.mayNeedPorts(&t.Task, &t.checked); triesFirst {
		t.needsPorts = len(t.suspend(ctx, t.Ask)) > 0
		if t.needsPorts {
			t.attempt(ctx)
		}
	}
}

// resumeDaemons starts the departing daemons again when their successor has failed.
func (t *turn) resumeDaemons(ctx context.Context) {
	switch {
	case t.needsPorts && (t.result.Status == model.Failed || t.result.Status == model.Interrupted):
		t.resume(ctx, true, &t.result)
	case len(t.stopped) > 0:
		t.result.Notes = append(t.result.Notes, "stopped "+model.ListPaths(t.stopped)+" first")
	case t.result.Status == model.Failed && prune.OwnsKind(t.Resource, model.ObjectUnit) && t.repeatsFailure(t.Resource) && slices.ContainsFunc(t.removals, isOfUnit):
		t.result.Notes = append(t.result.Notes, "the departing services were not stopped for it, because nothing has changed since it failed without them; apply --again stops them")
	}
}

func isOfUnit(r *removal) bool {
	return r.Of != nil && (r.Of.Kind == model.ObjectUnit || r.Of.Kind == model.ObjectPackage)
}

// findDaemons returns the decision of a removal that is going to stop units later, or nil. It answers
// once for each removal.
func (w *Walk) findDaemons(ctx context.Context, ask model.Ask, r *removal) *model.Decision {
	if !isOfUnit(r) || w.isOverLimit(ctx, ask) {
		return nil
	}
	if r.isAsked || w.resultOf(r.Index) != nil || w.findFailure(r, w.listFailures(), hasFailed) != "" {
		return nil
	}
	r.isAsked = true
	d := r.predict(ctx, ask)
	if !d.Act || len(d.Stops) == 0 {
		return nil
	}
	return &d
}

// suspend stops the units of the removals that are still to come, and returns their names.
func (w *Walk) suspend(ctx context.Context, ask model.Ask) (names []string) {
	w.stopping.Lock()
	defer w.stopping.Unlock()
	usage, ok := w.findUsage()
	decisions := make([]*model.Decision, len(w.removals))
	for i := 0; ok && i < len(w.removals); i++ { // before any is stopped: a package and a service may have the same unit
		decisions[i] = w.findDaemons(ctx, ask, w.removals[i])
	}
	for i, d := range decisions {
		if d != nil && w.describeStops(ctx, w.removals[i], d) != nil { // the removal reports the error
			continue
		}
		for j := 0; d != nil && j < len(d.Stops); j++ {
			r, isRecorded := w.removals[i], false
			u := model.Suspension{Unit: d.Stops[j].Name, Of: r.Of.Key()}
			err := usage.Halt(ctx, u.Unit, func(ports []string) error {
				u.Ports = ports
				err := w.opts.Journal.Append([]model.Record{u.Record()}, !isRecorded)
				isRecorded = isRecorded || err == nil
				return err
			})
			if isRecorded { // after an error the successor tries all the same
				w.suspended, names = append(w.suspended, u), append(names, u.Unit)
			}
			if isRecorded && err == nil && r.Of.Kind == model.ObjectUnit {
				r.stopped = d
			}
		}
	}
	return names
}

// resume starts the suspended units again that were not removed, and says so in a result.
func (w *Walk) resume(ctx context.Context, force bool, report *model.Result) {
	w.stopping.Lock()
	defer w.stopping.Unlock()
	for _, u := range w.suspended {
		if r := w.findRemoval(u); r != nil {
			if o := w.resultOf(r.Index); o != nil && (o.Status == model.Changed || o.Status == model.WouldRun) {
				continue // the suspension ends with the record of the object
			}
			r.stopped, r.wasStopped = nil, false
		}
		w.resumeUnit(context.WithoutCancel(ctx), u, force, report)
	}
	w.suspended = nil
}

func (w *Walk) resumeUnit(ctx context.Context, u model.Suspension, force bool, report *model.Result) {
	usage, ok := w.findUsage()
	if !ok {
		return
	}
	left := "an earlier run has left " + u.Unit + " stopped for its successor"
	if w.Input.IsPlan {
		report.Notes = append(report.Notes, left+"; the apply starts it again unless that has taken its place")
		return
	}
	started, err := usage.Resume(ctx, u, force)
	switch {
	case err != nil:
		report.Warn(u.Unit + " was stopped for its successor, and does not run again: " + err.Error())
	case !started:
	case slices.ContainsFunc(w.opts.Memory.Suspended, func(s model.Suspension) bool { return s.Unit == u.Unit }):
		report.Notes = append(report.Notes, left+", and settle has started it again")
	case force:
		report.Notes = append(report.Notes, "stopped "+u.Unit+" first, and started it again")
	}
	u.Ended = true
	_ = w.opts.Journal.Append([]model.Record{u.Record()}, false) // else the next run looks at the unit once more
}

// resumeRemaining starts the units again whose removal has not taken place after all.
func (w *Walk) resumeRemaining(ctx context.Context) {
	var said model.Result
	w.resume(ctx, false, &said)
	for _, warning := range said.Warnings {
		w.Notes = append(w.Notes, model.Problem{Advice: model.Advice{Message: warning}})
	}
	for _, note := range said.Notes {
		w.noteRun(note, "")
	}
}
