package undo

import (
	"cmp"
	"context"
	"errors"
	"slices"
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
	Logins    LoginPolicy
	Redact    func(string) string
	Whole     *model.Manifest // of the apply that the undo is part of; nil for settle undo
	// Watch is called with the steps before the first one runs. It may be nil.
	Watch func(steps []model.Resource) engine.Watch
	// WaitingRemovals are the ids of the removals that the undone run has skipped.
	WaitingRemovals []string
	// FollowsHold says that the apply has begun during a hold.
	FollowsHold bool
}

// Result is what an undo has done, or would do.
type Result struct {
	Steps   []model.Resource // under the ids of the resources whose changes they take back
	Results []model.Result   // one for each step
	Report  *model.UndoReport

	Reentries []Reentry
}

// attempt is one undo of a record, or its plan.
type attempt struct {
	opts   Options
	record *Record
	choice *choice
	nodes  []node

	manifest *model.Manifest // has a resource for each node
	results  []model.Result  // the same
	isBack   map[int]bool    // by item: whether it is as it was after its step, or would be
}

// Run takes back what an order names of a record, or plans that. The result is valid also with an error.
func Run(ctx context.Context, r *Record, order Order, opts Options) (Result, error) {
	isPlan := opts.Journal == nil
	if !isPlan {
		opts.Memory = opts.Journal.Memory()
	}
	a := &attempt{opts: opts, record: r, choice: choose(ctx, r, order, &opts)}
	a.nodes = a.choice.listNodes()
	var unrecorded error // a full disk must not prevent the undo
	if !isPlan {
		unrecorded = a.begin()
	}
	a.manifest = a.choice.newManifest(a.nodes, opts.Memory.Creations) // begin has moved the files of the descriptions
	err := a.walk(ctx)
	result := Result{Steps: a.manifest.Resources, Results: a.results, Report: a.report(), Reentries: a.listReentries()}
	if isPlan || err != nil || exit.StoppedShort(a.results) {
		return result, errors.Join(unrecorded, err)
	}
	err = a.finish(result.Report)
	return result, cmp.Or(unrecorded, err)
}

// begin records that the undo begins, so that the next run continues it after a kill.
func (a *attempt) begin() error {
	if err := a.record.log.setOpen(true); err != nil {
		return err
	}
	return a.record.add(&entry{Undo: &a.choice.order, Chosen: a.choice.chosen}, true)
}

// Unfinished returns the order of an undo that was stopped, and has not been continued yet.
func (r *Record) Unfinished() *Order {
	if r == nil || r.attempts != 1 {
		return nil
	}
	return r.begun
}

// walk has the engine walk the steps.
func (a *attempt) walk(ctx context.Context) (err error) {
	opts := engine.Options{
		Act: engine.Preview, Jobs: 1, Journal: engine.NoJournal{}, Watch: a.newWatch(),
		Boot: proc.BootID(), FindStray: proc.FindStray, Now: time.Now,
	}
	if a.opts.Journal != nil {
		opts.Act = engine.Apply
		opts.Journal = a.opts.Journal
		opts.RemembersState = true
	}
	a.results, err = engine.Run(ctx, &model.Plan{Manifest: a.manifest, Memory: a.opts.Memory, Run: a.opts.RunID}, opts)
	a.isBack = map[int]bool{}
	for n, node := range a.nodes { // of two steps for one path, the second counts
		o := a.reword(n, a.results[n])
		a.results[n] = o
		a.isBack[node.item] = o.Keep == "" && !o.Blocks()
	}
	return err
}

func (a *attempt) newWatch() engine.Watch {
	if a.opts.Watch == nil {
		return engine.Watch{}
	}
	watch := a.opts.Watch(a.manifest.Resources)
	if finished := watch.Finished; finished != nil {
		watch.Finished = func(n int, o *model.Result) { finished(n, new(a.reword(n, *o))) }
	}
	return watch
}

// finish puts the records of creation back, saves what must not be repeated, and ends the undo.
func (a *attempt) finish(report *model.UndoReport) error {
	unrestored := a.opts.Journal.Append(a.restoreCreations(), true)
	holds := DecodeHolds(a.opts.State.ReadHold()).add(a.newHold())
	hold := holds[len(holds)-1]
	if hold.Cause != nil && a.opts.Whole != nil {
		hold.noteConnected(a.opts.Whole)
	}
	unsaved := a.opts.Journal.SaveHold(holds.Encode())
	if unsaved == nil && !a.choice.order.OnlyRefreshes {
		report.Held = hold.ListHeld()
	}
	if err := errors.Join(unrestored, unsaved, a.restoreQuestions()); err != nil {
		return err
	}
	if a.record.begun == nil { // begin has failed
		if err := a.record.add(&entry{Undo: &a.choice.order}, false); err != nil {
			return err
		}
	}
	if err := a.record.add(&entry{Undone: a.describeEnd()}, true); err != nil {
		return err
	}
	return Locate(a.opts.State).Close(a.record)
}

// restoreQuestions gives settle check the questions from before the run, unless only a part of that goes back.
func (a *attempt) restoreQuestions() error {
	if a.choice.order.Only != nil {
		return nil
	}
	return a.opts.Journal.SaveQuestions([]byte(a.record.questions))
}

func (a *attempt) describeEnd() *undone {
	hasFailed := func(o model.Result) bool { return o.Status == model.Failed }
	end := &undone{At: time.Now(), HasFailed: slices.ContainsFunc(a.results, hasFailed)}
	for _, n := range a.choice.chosen {
		if a.isBack[n] {
			end.Items = append(end.Items, n)
		}
	}
	for _, node := range a.nodes {
		if a.record.items[node.item].isRefresh() && !a.isBack[node.item] {
			end.Owed = append(end.Owed, node.item)
		}
	}
	return end
}

// countBack returns how many of the objects that a step has changed are back by this undo, and how many stay.
func (a *attempt) countBack(s *step) (returned, staying int) {
	for _, n := range s.Items {
		switch it := a.record.items[n]; {
		case it.isRefresh() || it.isUnchanged():
		case a.isBack[n]:
			returned++
		case !it.isBack:
			staying++
		}
	}
	return returned, staying
}
