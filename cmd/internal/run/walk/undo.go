package walk

import (
	"cmp"
	"context"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// Supervisor judges the changes of a run, and keeps it from repeating what was undone.
type Supervisor interface {
	// BeforeChange is called before anything is done for a checked resource.
	BeforeChange(ctx context.Context, r *model.Resource, checked *model.Result)
	// Hold returns why a resource must not act, as the end of a sentence, or "".
	Hold(r *model.Resource) string
	// NoteRemoval is called for a due removal, before Hold and WasUndone.
	NoteRemoval(ctx context.Context, left model.Object, checked *model.Result)
	// AwaitsSight reports whether a resource is held until a person applies. A leaver must not wait that long.
	AwaitsSight(id string) bool
	// WasUndone reports whether the removal with an id would repeat what was undone.
	WasUndone(id string) bool
	// FindObjection returns the id of a check that keeps a late removal from acting, or "". The answer
	// holds for further removals of plain files.
	FindObjection(ctx context.Context, checked *model.Result) string
	// BeforeReboot is the same for a reboot. Without an objection, the run has its verdict.
	BeforeReboot(ctx context.Context) (string, error)
}

// skipHeld returns the result of a declared resource whose change was undone, or nil.
func (w *Walk) skipHeld(t *engine.Task) *model.Result {
	if t.Resource.Removal {
		return nil
	}
	if why := w.opts.Supervisor.Hold(t.Resource); why != "" {
		return &model.Result{ID: t.ID, Status: model.Skipped, Reason: why}
	}
	return nil
}

// holdUndone reports whether a due removal has to wait, because a change was undone. It then replaces the result.
func (w *Walk) holdUndone(r *removal, o *model.Result) bool {
	why := w.opts.Supervisor.Hold(&r.resource)
	if why != "" {
		*o = model.Result{ID: o.ID, Status: model.Skipped, Reason: why}
		o.Keep = why
	}
	return why != ""
}

// holdForChecks reports whether a due removal has to wait for a check. It then replaces the result.
func (w *Walk) holdForChecks(ctx context.Context, r *removal, o *model.Result) bool {
	if r.IsFollowed || w.Input.PruneNow {
		return false
	}
	switch id := w.opts.Supervisor.FindObjection(ctx, o); {
	case id == "":
	case !w.Input.IsPlan:
		*o = r.wait(id, "fails")
		return true
	case o.Status == model.WouldRun:
		o.Status, o.Refreshes, o.Reason = model.MayRun, model.Maybe, "will be removed if "+id+" passes"
	}
	return false
}

// holdReboot reports whether a due reboot has to wait, because the run has made the machine worse. It then replaces the result.
func (w *Walk) holdReboot(ctx context.Context, t *engine.Task, o *model.Result) bool {
	if !t.Resource.Spec.About().Reboots {
		return false
	}
	defer w.waitUntilAlone()()
	id, err := w.opts.Supervisor.BeforeReboot(ctx)
	if id != "" || err != nil {
		*o = model.Result{ID: t.ID, Status: model.Skipped, RootCause: id, Reason: "the reboot waits, because " + id + " fails", Stop: err}
	}
	if err != nil {
		o.Status, o.Reason = model.NotReached, ""
	}
	return id != "" || err != nil
}

// superviseChange tells the supervisor of a node that is about to change something.
func (t *turn) superviseChange(ctx context.Context) {
	if undo.IsRecorded(t.Resource) {
		t.opts.Supervisor.BeforeChange(ctx, t.Resource, &t.checked)
	}
}

// describeChange records what the node is about to change. After an error it has failed without having begun.
func (t *turn) describeChange(ctx context.Context) (undo.Pending, bool) {
	var left []model.Object
	if r := t.removalAt(t.Index); r != nil && r.Of != nil {
		left = append(left, r.Of.Object)
	}
	var step undo.Pending
	err := t.watchUnits(ctx)
	if err == nil {
		step, err = t.opts.Recorder.Intend(ctx, t.Manifest, t.Index, &t.checked, left...)
	}
	if err != nil {
		t.result = model.Result{ID: t.ID, Status: model.Failed, Ignored: t.Resource.IgnoreFailure, Acted: true}
		t.result.Reason, t.result.LastState = err.Error()+"; --undo never applies without a record", t.Ask.LastState
	}
	return step, err == nil
}

// watchUnits records the declared units before the first package that a pass installs.
func (t *turn) watchUnits(ctx context.Context) error {
	isNew := func(trace model.Trace) bool {
		return trace.How == model.TraceCreated && trace.Kind == model.ObjectPackage
	}
	if !slices.ContainsFunc(t.checked.Traces, isNew) {
		return nil
	}
	t.watching.Do(func() { t.unwatched = t.opts.Recorder.WatchUnits(ctx, t.Manifest) })
	return t.unwatched
}

// describeStops records the units of a removal before they are stopped for a successor. The removal may never follow.
func (w *Walk) describeStops(ctx context.Context, r *removal, d *model.Decision) error {
	stop := model.Result{Status: model.Changed}
	stop.Reversal = &model.Reversal{}
	for _, s := range cmp.Or(d.Reversal, stop.Reversal).Subjects {
		if s.Kind == model.ObjectUnit {
			stop.Reversal.Subjects = append(stop.Reversal.Subjects, s)
		}
	}
	step, err := w.opts.Recorder.Intend(ctx, w.Manifest, r.Index, &stop)
	if err != nil {
		return err
	}
	return w.opts.Recorder.Conclude(ctx, step, &stop, 0)
}
