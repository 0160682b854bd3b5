package walk

import (
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// handover stops orphaned daemons so that their successors can start. A daemon is removed only after its successor has
// started, but the successor may need its port. So the daemon is stopped first, and restarted if it is not removed after
// all.
//
// The walk calls loadSuspended at the start and finish at the end. For each declared resource in a pass with removals, it
// calls stopBeforeAttempt, stopForRetry and resumeOrNote, or announce in a plan. These lock pruning.crossNode. A
// removal never runs in parallel, so it reads its own daemon field without that lock.
type handover struct {
	walk      *Walk
	suspended []model.Suspension // the stopped units, including those left by a killed run
}

// daemon is the handover's state for one removal.
type daemon struct {
	isPredicted   bool            // see predictStops
	beforeStop    *model.Decision // the removal's decision from before this pass stopped its unit
	isLeftStopped bool            // a killed run left the unit stopped
	exists        *bool           // cache for endsDaemon
}

// stops records which orphaned daemons were stopped for one node.
type stops struct {
	areNeeded bool     // the node required the orphaned daemons to stop
	units     []string // units stopped before the node's first attempt
}

// stopTime is when orphaned daemons are stopped for a resource.
type stopTime int

const (
	never stopTime = iota
	beforeAttempt
	afterFailure
)

// loadSuspended loads the units that a killed run left stopped.
func (h *handover) loadSuspended() {
	w := h.walk
	suspended := w.opts.Memory.Suspended
	if len(suspended) > 0 && !w.isPlan {
		suspended = w.opts.Replay().Suspended // an earlier pass may have restarted them
	}
	h.suspended = slices.Clone(suspended)
	for _, u := range h.suspended {
		if r := h.findRemoval(u); r != nil {
			r.daemon.isLeftStopped = r.orphan.Kind == model.ObjectUnit
		}
	}
}

// announce adds a note to a plan result for each orphaned daemon that the apply would stop first.
func (h *handover) announce(ctx context.Context, t *engine.Node, o *model.Result) {
	if !o.Pending || h.chooseTime(t, o) != beforeAttempt {
		return
	}
	h.walk.pruning.crossNode.Lock()
	defer h.walk.pruning.crossNode.Unlock()
	for _, r := range h.walk.pruning.removals {
		if h.predictStops(ctx, t.Ask, r) != nil {
			why := "has left the manifest"
			if !strings.HasSuffix(r.orphan.Name, ".timer") {
				why += " and may hold a port"
			}
			o.Note("stops " + r.orphan.String() + " first, which " + why + ", and starts it again if this fails")
		}
	}
}

// stopBeforeAttempt stops the orphaned daemons if the resource may start a daemon of its own.
func (h *handover) stopBeforeAttempt(ctx context.Context, t *nodeRun) stops {
	if h.chooseTime(&t.node, &t.checked) != beforeAttempt {
		return stops{}
	}
	return stops{areNeeded: true, units: h.suspend(ctx, t.node.Ask)}
}

// stopForRetry stops the orphaned daemons after a package failed to install while they were running. It reports whether it
// stopped any, so that a retry is worthwhile.
func (h *handover) stopForRetry(ctx context.Context, t *nodeRun) bool {
	if !hasFailed(&t.result) || !t.result.Began {
		return false
	}
	if h.chooseTime(&t.node, &t.checked) != afterFailure {
		return false
	}
	return len(h.suspend(ctx, t.node.Ask)) > 0
}

// resumeOrNote restarts the orphaned daemons if their successor failed, and otherwise notes which were stopped.
func (h *handover) resumeOrNote(ctx context.Context, t *nodeRun, done stops) {
	isDown := t.result.Status == model.Failed || t.result.Status == model.Interrupted
	switch {
	case done.areNeeded && isDown:
		h.resume(ctx, true, &t.result)
	case len(done.units) > 0:
		t.note("stopped " + model.ListPaths(done.units) + " first")
	case hasFailed(&t.result) && h.hasSparedDaemons(t.node.Resource):
		t.note("the services that have left the manifest were not stopped for it, because nothing has changed since it failed " +
			"without them; apply --again stops them")
	}
}

// finish restarts the stopped units that were not removed after all.
func (h *handover) finish(ctx context.Context) {
	w := h.walk
	var said model.Result
	h.resume(ctx, false, &said)
	for _, warning := range said.Warnings() {
		w.Notes = append(w.Notes, model.Problem{Message: warning})
	}
	for _, note := range said.Notes() {
		w.noteRun(note, "")
	}
}

// chooseTime returns when to stop the orphaned daemons for a resource. They are stopped only for a resource that starts or
// refreshes a service, or installs a package.
func (h *handover) chooseTime(t *engine.Node, checked *model.Result) stopTime {
	w := h.walk
	if w.pruning.pruneNow {
		return never
	}
	if checked.Fails != model.No || h.repeatsFailure(t.Resource) { // the resource is expected to fail anyway
		return never
	}
	if prune.OwnsKind(t.Resource, model.ObjectUnit) {
		if hasTrace(checked, model.TraceGone, model.ObjectUnit) { // the resource only stops a service
			return never
		}
		return beforeAttempt
	}
	if !hasTrace(checked, model.TraceCreated, model.ObjectPackage) {
		return never
	}
	if h.precedesService(t.Index) { // keep the old daemon serving until the new one is configured
		return afterFailure
	}
	return beforeAttempt
}

func hasTrace(o *model.Result, how model.TraceKind, kind string) bool {
	return slices.ContainsFunc(o.Traces, func(t model.Trace) bool { return t.How == how && t.Kind == kind })
}

// precedesService reports whether a declared service depends on the node at index.
func (h *handover) precedesService(index int) bool {
	for n, follows := range h.walk.Schedule.ListDownstream(func(n int) bool { return n == index }) {
		if follows && prune.OwnsKind(h.walk.node(n), model.ObjectUnit) {
			return true
		}
	}
	return false
}

// repeatsFailure reports whether r failed in the last apply, the manifest is unchanged since, and this run has changed no
// object. Stopping the orphaned daemons did not help then, so it will not help now.
func (h *handover) repeatsFailure(r *model.Resource) bool {
	w := h.walk
	_, fails := w.pruning.records.FailsSince(r)
	if !fails || w.run.Again || !w.pruning.records.IsManifestUnchanged() {
		return false
	}
	for n := range w.declared {
		if w.hasStatus(n, model.Changed, model.WouldRun) && len(w.declared[n].Objects.Claims) > 0 {
			return false
		}
	}
	return true
}

// hasSparedDaemons reports whether the orphaned daemons were left running for service r because of repeatsFailure.
func (h *handover) hasSparedDaemons(r *model.Resource) bool {
	if !prune.OwnsKind(r, model.ObjectUnit) {
		return false
	}
	return h.repeatsFailure(r) && slices.ContainsFunc(h.walk.pruning.removals, mayHaveDaemon)
}

func mayHaveDaemon(r *removal) bool {
	kind := r.object().Kind
	return kind == model.ObjectUnit || kind == model.ObjectPackage
}

// endsDaemon reports whether removal r removes a unit that is running, or that was stopped for a successor.
func (h *handover) endsDaemon(ctx context.Context, ask model.Ask, r *removal) bool {
	if !mayHaveDaemon(r) {
		return false
	}
	h.walk.pruning.crossNode.Lock()
	defer h.walk.pruning.crossNode.Unlock()
	if r.daemon.exists == nil {
		isSuspended := slices.ContainsFunc(h.suspended, func(u model.Suspension) bool { return u.Of == r.orphan.Key() })
		d := r.predict(ctx, ask)
		r.daemon.exists = new(isSuspended || stopsUnits(&d))
	}
	return *r.daemon.exists
}

func stopsUnits(d *model.Decision) bool { return d.Act && len(d.Stops) > 0 }

// predictStops returns the predicted decision of removal r if it will stop units, or nil. It returns a decision at most
// once per removal.
func (h *handover) predictStops(ctx context.Context, ask model.Ask, r *removal) *model.Decision {
	if !mayHaveDaemon(r) {
		return nil
	}
	if h.walk.isOverLimit(ctx, ask) {
		return nil
	}
	if r.daemon.isPredicted || r.result() != nil || h.walk.isDelayed(r) {
		return nil
	}
	r.daemon.isPredicted = true
	d := r.predict(ctx, ask)
	if !stopsUnits(&d) {
		return nil
	}
	return &d
}

// findRemoval returns the removal for which unit u was stopped, or nil if this pass has none.
func (h *handover) findRemoval(u model.Suspension) *removal {
	for _, r := range h.walk.pruning.removals {
		if !r.isPurge() && r.orphan.Key() == u.Of {
			return r
		}
	}
	return nil
}

// findUsage returns the functions of the resource type that stops and starts units, or nil.
func (h *handover) findUsage() *model.Usage {
	types := h.walk.pruning.records.Options.Types
	at := slices.IndexFunc(types, func(t model.Type) bool { return t.Usage.Halt != nil })
	if at < 0 {
		return nil
	}
	return &types[at].Usage
}

// suspend stops the units of the removals that have not run yet, and returns the units' names.
func (h *handover) suspend(ctx context.Context, ask model.Ask) (names []string) {
	w := h.walk
	w.pruning.crossNode.Lock()
	defer w.pruning.crossNode.Unlock()
	usage := h.findUsage()
	if usage == nil {
		return nil
	}
	decisions := make([]*model.Decision, len(w.pruning.removals))
	for i, r := range w.pruning.removals { // predict all before stopping any: a package and a service may share a unit
		decisions[i] = h.predictStops(ctx, ask, r)
	}
	for i, r := range w.pruning.removals {
		if decisions[i] != nil {
			names = append(names, h.suspendUnits(ctx, usage, r, decisions[i])...)
		}
	}
	return names
}

// suspendUnits stops the units in d.Stops for removal r, and returns those recorded in the journal.
func (h *handover) suspendUnits(ctx context.Context, usage *model.Usage, r *removal, d *model.Decision) []string {
	if err := h.walk.snapshotStops(ctx, r, d); err != nil {
		return nil // the removal reports the error
	}
	var names []string
	for _, unit := range d.Stops {
		u := model.Suspension{Unit: unit.Name, Of: r.orphan.Key()}
		isRecorded, err := h.halt(ctx, usage, &u)
		if !isRecorded {
			continue
		}
		h.suspended = append(h.suspended, u) // even if the stop failed, the successor is still tried
		names = append(names, u.Unit)
		if err == nil && r.orphan.Kind == model.ObjectUnit {
			r.daemon.beforeStop = d
		}
	}
	return names
}

// halt stops a running unit. It first syncs a record to the journal, so that the next run can restart the unit if settle is
// killed.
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

// resume restarts the stopped units that were not removed, and adds notes to report. Unless force is set, a unit stays
// stopped if another process has taken its ports.
func (h *handover) resume(ctx context.Context, force bool, report *model.Result) {
	h.walk.pruning.crossNode.Lock()
	defer h.walk.pruning.crossNode.Unlock()
	for _, u := range h.suspended {
		if r := h.findRemoval(u); r != nil {
			if h.walk.hasStatus(r.scheduled.Index, model.Changed, model.WouldRun) {
				continue // dropping the ownership record also ends the suspension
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
		report.Note(left + "; the apply starts it again unless that has taken its place")
		return
	}
	started, err := usage.Resume(ctx, u, force)
	isSameUnit := func(s model.Suspension) bool { return s.Unit == u.Unit }
	isOfEarlierRun := slices.ContainsFunc(w.opts.Memory.Suspended, isSameUnit)
	switch {
	case err != nil:
		report.Warn(u.Unit + " was stopped for its successor, and does not run again: " + err.Error())
	case started && isOfEarlierRun:
		report.Note(left + ", and settle has started it again")
	case started && force:
		report.Note("stopped " + u.Unit + " first, and started it again")
	case started:
		report.Note(u.Unit + " was stopped for a successor, and was started again because it is not removed yet")
	}
	u.Ended = true
	_ = w.opts.Engine.Journal.Append([]model.Record{u.Record()}, false) // on error, the next run just checks the unit again
}
