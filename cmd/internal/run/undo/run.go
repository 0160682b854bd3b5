package undo

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/proc"
)

// Options are what an undo needs of the run that it is part of.
type Options struct {
	RunID     string
	State     journal.Store
	Journal   *journal.Journal // nil for a plan
	Memory    model.Memory     // the state that a plan has read; an apply takes that of Journal
	Reversers map[string]model.Reverser
	Redact    func(string) string
	// Watch is called with the steps before the first one runs. It may be nil.
	Watch func(steps []model.Resource) engine.Watch
	// WaitingRemovals are the ids of the removals that the undone run has skipped.
	WaitingRemovals []string
}

// Result is what an undo has done, or would do.
type Result struct {
	Steps   []model.Resource // under the ids of the resources whose changes they take back
	Results []model.Result   // one for each step
	Report  *model.UndoReport
}

// Run takes back what an order names of a record, or plans that. The result is valid also with an error.
func Run(ctx context.Context, r *Record, order Order, opts Options) (Result, error) {
	walk := engine.Options{Act: engine.Preview, Journal: engine.NoJournal{}, Boot: proc.BootID(), FindStray: proc.FindStray, Now: time.Now}
	memory := opts.Memory
	if opts.Journal != nil {
		walk.Act, walk.RemembersState, walk.Journal, memory = engine.Apply, true, opts.Journal, opts.Journal.Memory()
	}
	u := New(ctx, r, order, opts.Reversers, memory)
	var unrecorded error
	if opts.Journal != nil {
		unrecorded = u.Begin()
	}
	u.Build()
	if opts.Watch != nil {
		walk.Watch = opts.Watch(u.Manifest.Resources)
	}
	results, err := u.Walk(ctx, opts.RunID, walk)
	result := Result{Steps: u.Manifest.Resources, Results: results, Report: u.Report(results, opts.Redact)}
	if opts.Journal == nil || err != nil || exit.StoppedShort(results) {
		return result, errors.Join(unrecorded, err)
	}
	err = u.Finish(Locate(opts.State), opts.Journal, results, func(hold *Hold) error {
		hold.Extend(opts.WaitingRemovals)
		return opts.Journal.SaveHold(DecodeHold(opts.State.ReadHold()).Add(hold).Encode())
	})
	return result, cmp.Or(unrecorded, err)
}
