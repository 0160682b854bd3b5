package walk

import (
	"context"
	"sync"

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
	// ConfirmAccess reports whether the test of the key access would undo a lock-out. It may make that test.
	ConfirmAccess(ctx context.Context) bool
	// BeforeReboot is FindObjection for a reboot. Without an objection, the run has its verdict.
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

// putOffReboot returns the result of a due reboot that has to wait, because the run has made the machine worse, or nil.
func (w *Walk) putOffReboot(ctx context.Context, t *engine.Task) *model.Result {
	if !t.Resource.Spec.About().Reboots {
		return nil
	}
	end := w.waitUntilAlone()
	defer end()
	id, err := w.opts.Supervisor.BeforeReboot(ctx)
	switch {
	case err != nil:
		return &model.Result{ID: t.ID, Status: model.NotReached, RootCause: id, Stop: err}
	case id != "":
		reason := "the reboot waits, because " + id + " fails"
		return &model.Result{ID: t.ID, Status: model.Skipped, RootCause: id, Reason: reason}
	}
	return nil
}

// superviseChange tells the supervisor of a node that is about to change something.
func (t *turn) superviseChange(ctx context.Context) {
	if undo.IsRecorded(t.task.Resource) {
		t.walk.opts.Supervisor.BeforeChange(ctx, t.task.Resource, &t.checked)
	}
}

// describeChange records what the node is about to change. After an error it has failed without having begun.
func (t *turn) describeChange(ctx context.Context) (undo.Pending, bool) {
	w := t.walk
	var left []model.Object
	if r := w.removalAt(t.task.Index); r != nil && !r.isPurge() {
		left = append(left, r.left.Object)
	}
	var step undo.Pending
	err := t.watchUnits(ctx)
	if err == nil {
		step, err = w.run.Recorder.Intend(ctx, w.Schedule.Manifest, t.task.Index, &t.checked, left...)
	}
	if err != nil {
		t.result = model.Result{ID: t.task.ID, Status: model.Failed, Ignored: t.task.Resource.IgnoreFailure, Acted: true}
		t.result.Reason = err.Error() + "; --undo never applies without a record"
		t.result.LastState = t.task.Ask.LastState
	}
	return step, err == nil
}

// unitWatch is the answer of Recorder.WatchUnits, which a pass asks once.
type unitWatch struct {
	once sync.Once
	err  error
}

// watchUnits records the declared units before the first package that a pass installs.
func (t *turn) watchUnits(ctx context.Context) error {
	if !hasTrace(&t.checked, model.TraceCreated, model.ObjectPackage) {
		return nil
	}
	w := t.walk
	w.units.once.Do(func() { w.units.err = w.run.Recorder.WatchUnits(ctx, w.Schedule.Manifest) })
	return w.units.err
}

// describeStops records the units of a removal before they are stopped for a successor. The removal may never follow.
func (w *Walk) describeStops(ctx context.Context, r *removal, d *model.Decision) error {
	stop := model.Result{Status: model.Changed}
	stop.Reversal = &model.Reversal{Subjects: listUnits(d.Reversal)}
	step, err := w.run.Recorder.Intend(ctx, w.Schedule.Manifest, r.scheduled.Index, &stop)
	if err != nil {
		return err
	}
	return w.run.Recorder.Conclude(ctx, step, &stop, 0)
}

// listUnits returns the units among the subjects of a reversal, which may be nil.
func listUnits(r *model.Reversal) (units []model.Subject) {
	if r == nil {
		return nil
	}
	for _, s := range r.Subjects {
		if s.Kind == model.ObjectUnit {
			units = append(units, s)
		}
	}
	return units
}
