package walk

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// handover stops departing daemons for their successors. A daemon is removed after its successor has started, but
// the successor may need its port. So the daemon is stopped before, and started again unless its removal follows.
//
// The walk calls recall at its start and finish at its end. A turn calls before, stopForRetry and after; in a plan,
// announce. These calls hold Walk.outOfTurn. A removal runs alone, so at its turn it reads its daemon without that lock.
type handover struct {
	walk      *Walk
	suspended []model.Suspension // the stopped units, also those of a killed run
}

// daemon is what the handover knows of one removal.
type daemon struct {
	isAsked       bool            // see predictStops
	beforeStop    *model.Decision // the decision of the removal before this walk stopped its unit
	isLeftStopped bool            // a killed run has stopped its unit
	exists        *bool           // see endsDaemon
}

// stops is what the handover has done for one turn.
type stops struct {
	areNeeded bool     // the departing daemons have had to stop for the node
	units     []string // stopped before its first attempt
}

// stopTime is when the departing daemons stop for a resource.
type stopTime int

const (
	never stopTime = iota
	beforeAttempt
	afterFailure
)

// recall takes over the units that a killed run has left stopped.
func (h *handover) recall() {
	w := h.walk
	suspended := w.opts.Memory.Suspended
	if len(suspended) > 0 && !w.isPlan {
		suspended = w.opts.Replay().Suspended // an earlier pass may have started them
	}
	h.suspended = slices.Clone(suspended)
	for _, u := range h.suspended {
		if r := h.findRemoval(u); r != nil {
			r.daemon.isLeftStopped = r.left.Kind == model.ObjectUnit
		}
	}
}

// announce tells a plan which units before would stop.
func (h *handover) announce(ctx context.Context, t *engine.Task, o *model.Result) {
	if !o.Pending || h.chooseTime(t, o) != beforeAttempt {
		return
	}
	h.walk.outOfTurn.Lock()
	defer h.walk.outOfTurn.Unlock()
	const why = " first, which has left the manifest and may hold a port, and starts it again if this fails"
	for _, r := range h.walk.removals {
		if h.predictStops(ctx, t.Ask, r) != nil {
			o.Notes = append(o.Notes, "stops "+r.left.String()+why)
		}
	}
}

// before stops the departing daemons for a resource that may start a daemon.
func (h *handover) before(ctx context.Context, t *turn) stops {
	if h.chooseTime(&t.task, &t.checked) != beforeAttempt {
		return stops{}
	}
	return stops{areNeeded: true, units: h.suspend(ctx, t.task.Ask)}
}

// stopForRetry stops the departing daemons for a package that has failed beside them. It reports whether it has
// stopped one, so that another attempt is worthwhile.
func (h *handover) stopForRetry(ctx context.Context, t *turn) bool {
	if !hasFailed(&t.result) || !t.result.Began {
		return false
	}
	if h.chooseTime(&t.task, &t.checked) != afterFailure {
		return false
	}
	return len(h.suspend(ctx, t.task.Ask)) > 0
}

// after starts the departing daemons again when their successor has failed, and says what was stopped.
func (h *handover) after(ctx context.Context, t *turn, done stops) {
	isDown := t.result.Status == model.Failed || t.result.Status == model.Interrupted
	switch {
	case done.areNeeded && isDown:
		h.resume(ctx, true, &t.result)
	case len(done.units) > 0:
		t.note("stopped " + model.ListPaths(done.units) + " first")
	case hasFailed(&t.result) && h.hasSparedDaemons(t.task.Resource):
		t.note("the departing services were not stopped for it, because nothing has changed since it failed " +
			"without them; apply --again stops them")
	}
}

// finish starts the units again whose removal has not taken place after all.
func (h *handover) finish(ctx context.Context) {
	w := h.walk
	var said model.Result
	h.resume(ctx, false, &said)
	for _, warning := range said.Warnings {
		w.Notes = append(w.Notes, model.Problem{Advice: model.Advice{Message: warning}})
	}
	for _, note := range said.Notes {
		w.noteRun(note, "")
	}
}

// chooseTime returns when the departing daemons stop for a checked resource. They stop for a resource that starts or
// refreshes a service, or installs a package.
func (h *handover) chooseTime(t *engine.Task, checked *model.Result) stopTime {
	w := h.walk
	if len(w.removals) == 0 || w.pruneNow || t.Resource.Removal {
		return never
	}
	if checked.Fails != model.No || h.repeatsFailure(t.Resource) { // the stop would be in vain
		return never
	}
	if prune.OwnsKind(t.Resource, model.ObjectUnit) {
		if hasTrace(checked, model.TraceGone, model.ObjectUnit) { // it only stops a service
			return never
		}
		return beforeAttempt
	}
	if !hasTrace(checked, model.TraceCreated, model.ObjectPackage) {
		return never
	}
	if h.precedesService(t.Index) { // the old daemon serves until the new one is configured
		return afterFailure
	}
	return beforeAttempt
}

func hasTrace(o *model.Result, how model.TraceKind, kind string) bool {
	return slices.ContainsFunc(o.Traces, func(t model.Trace) bool { return t.How == how && t.Kind == kind })
}

// precedesService reports whether a declared service depends on a node.
func (h *handover) precedesService(index int) bool {
	for n, follows := range h.walk.Schedule.ListDownstream(func(n int) bool { return n == index }) {
		if follows && prune.OwnsKind(h.walk.node(n), model.ObjectUnit) {
			return true
		}
	}
	return false
}

// repeatsFailure reports whether a resource has failed in the last apply, and nothing has changed for it since: neither
// the manifest nor an object in this run. The departing daemons were stopped for it then, in vain.
func (h *handover) repeatsFailure(r *model.Resource) bool {
	w := h.walk
	_, fails := w.records.FailsSince(r)
	if !fails || w.run.Again || !w.records.IsRepeated() {
		return false
	}
	for n := range w.declared {
		if w.hasStatus(n, model.Changed, model.WouldRun) && len(w.declared[n].Objects) > 0 {
			return false
		}
	}
	return true
}

// hasSparedDaemons reports whether repeatsFailure has kept the departing daemons running for a service.
func (h *handover) hasSparedDaemons(r *model.Resource) bool {
	if !prune.OwnsKind(r, model.ObjectUnit) {
		return false
	}
	return h.repeatsFailure(r) && slices.ContainsFunc(h.walk.removals, mayHaveDaemon)
}

func mayHaveDaemon(r *removal) bool {
	kind := r.object().Kind
	return kind == model.ObjectUnit || kind == model.ObjectPackage
}

// endsDaemon reports whether a removal ends a unit that runs, or is stopped for a successor.
func (h *handover) endsDaemon(ctx context.Context, ask model.Ask, r *removal) bool {
	if !mayHaveDaemon(r) {
		return false
	}
	h.walk.outOfTurn.Lock()
	defer h.walk.outOfTurn.Unlock()
	if r.daemon.exists == nil {
		isSuspended := slices.ContainsFunc(h.suspended, func(u model.Suspension) bool { return u.Of == r.left.Key() })
		d := r.predict(ctx, ask)
		r.daemon.exists = new(isSuspended || stopsUnits(&d))
	}
	return *r.daemon.exists
}

func stopsUnits(d *model.Decision) bool { return d.Act && len(d.Stops) > 0 }

// predictStops returns the decision of a removal that is going to stop units later, or nil. It answers
// once for each removal.
func (h *handover) predictStops(ctx context.Context, ask model.Ask, r *removal) *model.Decision {
	if !mayHaveDaemon(r) {
		return nil
	}
	if h.walk.isOverLimit(ctx, ask) {
		return nil
	}
	if r.daemon.isAsked || r.result() != nil || h.walk.isDelayed(r) {
		return nil
	}
	r.daemon.isAsked = true
	d := r.predict(ctx, ask)
	if !stopsUnits(&d) {
		return nil
	}
	return &d
}

// findRemoval returns the removal for which a unit was stopped, or nil if this walk has none.
func (h *handover) findRemoval(u model.Suspension) *removal {
	for _, r := range h.walk.removals {
		if !r.isPurge() && r.left.Key() == u.Of {
			return r
		}
	}
	return nil
}

// findUsage returns the functions of the type that stops and starts units, or nil.
func (h *handover) findUsage() *model.Usage {
	types := h.walk.records.Options.Types
	at := slices.IndexFunc(types, func(t model.Type) bool { return t.Usage.Halt != nil })
	if at < 0 {
		return nil
	}
	return &types[at].Usage
}

// suspend stops the units of the removals that are still to come, and returns their names.
func (h *handover) suspend(ctx context.Context, ask model.Ask) (names []string) {
	w := h.walk
	w.outOfTurn.Lock()
	defer w.outOfTurn.Unlock()
	usage := h.findUsage()
	if usage == nil {
		return nil
	}
	decisions := make([]*model.Decision, len(w.removals))
	for i, r := range w.removals { // before any is stopped: a package and a service may have the same unit
		decisions[i] = h.predictStops(ctx, ask, r)
	}
	for i, r := range w.removals {
		if decisions[i] != nil {
			names = append(names, h.suspendUnits(ctx, usage, r, decisions[i])...)
		}
	}
	return names
}

// suspendUnits stops the units that the decision of one removal names, and returns those that it has recorded.
func (h *handover) suspendUnits(ctx context.Context, usage *model.Usage, r *removal, d *model.Decision) []string {
	if err := h.walk.describeStops(ctx, r, d); err != nil {
		return nil // the removal reports the error
	}
	var names []string
	for _, unit := range d.Stops {
		u := model.Suspension{Unit: unit.Name, Of: r.left.Key()}
		isRecorded, err := h.halt(ctx, usage, &u)
		if !isRecorded {
			continue
		}
		h.suspended = append(h.suspended, u) // after an error the successor tries all the same
		names = append(names, u.Unit)
		if err == nil && r.left.Kind == model.ObjectUnit {
			r.daemon.beforeStop = d
		}
	}
	return names
}

// halt stops a unit that runs. The journal has the suspension on the disk before, so that a kill does not lose it.
func (h *handover) halt(ctx context.Context, usage *model.Usage, u *model.Suspension) (isRecorded bool, err error) {
	err = usage.Halt(ctx, u.Unit, func(ports []string) error {
		u.Ports = ports
		if err := h.walk.opts.Engine.Journal.Append([]model.Record{u.Record()}, !isRecorded); err != nil {
			return err
		}
		isRecorded = true
		return nil
	})
	return isRecorded, err
}

// resume starts the suspended units again that were not removed, and says so in a result. Without force, a unit
// stays stopped when another process has taken over its ports.
func (h *handover) resume(ctx context.Context, force bool, report *model.Result) {
	h.walk.outOfTurn.Lock()
	defer h.walk.outOfTurn.Unlock()
	for _, u := range h.suspended {
		if r := h.findRemoval(u); r != nil {
			if h.walk.hasStatus(r.scheduled.Index, model.Changed, model.WouldRun) {
				continue // the suspension ends with the record of the object
			}
			r.daemon.beforeStop = nil
			r.daemon.isLeftStopped = false
		}
		h.resumeUnit(context.WithoutCancel(ctx), u, force, report)
	}
	h.suspended = nil
}

func (h *handover) resumeUnit(ctx context.Context, u model.Suspension, force bool, report *model.Result) {
	w := h.walk
	usage := h.findUsage()
	if usage == nil {
		return
	}
	left := "an earlier run has left " + u.Unit + " stopped for its successor"
	if w.isPlan {
		report.Notes = append(report.Notes, left+"; the apply starts it again unless that has taken its place")
		return
	}
	started, err := usage.Resume(ctx, u, force)
	isSameUnit := func(s model.Suspension) bool { return s.Unit == u.Unit }
	isOfEarlierRun := slices.ContainsFunc(w.opts.Memory.Suspended, isSameUnit)
	switch {
	case err != nil:
		report.Warn(u.Unit + " was stopped for its successor, and does not run again: " + err.Error())
	case started && isOfEarlierRun:
		report.Notes = append(report.Notes, left+", and settle has started it again")
	case started && force:
		report.Notes = append(report.Notes, "stopped "+u.Unit+" first, and started it again")
	case started:
		report.Notes = append(report.Notes, u.Unit+" was stopped for a successor, and was started again because it is not removed yet")
	}
	u.Ended = true
	_ = w.opts.Engine.Journal.Append([]model.Record{u.Record()}, false) // else the next run looks at the unit once more
}
