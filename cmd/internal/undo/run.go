package undo

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/checkout"
	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/proc"
)

// Options are the dependencies and settings of a rollback.
type Options struct {
	RunID     string
	State     journal.Store
	Journal   *journal.Journal // nil for a plan
	Memory    model.Memory     // the state for a plan; an apply reads it from Journal
	Reversers map[string]model.Reverser
	Logins    LoginPolicy
	Redact    func(string) string
	Whole     *model.Manifest // the manifest of the enclosing apply; nil for `settle undo`
	// Watch is called with the steps before the first one runs. It may be nil.
	Watch func(steps []model.Resource) engine.Watch
	// WaitingRemovals are the ids of the removals that the rolled-back run skipped.
	WaitingRemovals []string
	// OffersTerminal lets the commands ask for a password, if settle has a terminal. See offerTerminal.
	OffersTerminal bool
	// FollowsHold is set if an undo hold existed when the apply began.
	FollowsHold bool
	Digester    Digester             // zero for `settle undo`
	ReadSums    func() checkout.Sums // as for NewCheckout; nil for `settle undo`
}

// Result is what a rollback did, or would do.
type Result struct {
	Steps   []model.Resource // each has the id of the resource whose change it rolls back
	Results []model.Result   // one for each step
	Report  *model.UndoReport

	Reentries []Reentry
	Changed   []model.Object // the objects that a step has acted on, even if it failed
	Unheld    []string       // the ids of the restored resources, if Order.IsCutShort has prevented their hold
}

// attempt is one rollback of a record, or the plan of that rollback.
type attempt struct {
	opts   Options
	record *Record
	choice *choice
	nodes  []node

	isResumed bool // this attempt continues Record.Unfinished

	manifest   *model.Manifest // one resource for each node
	results    []model.Result  // one result for each node
	isRestored map[int]bool    // by item: whether it was restored, or would be
	unheld     []string        // as in Result
}

// Run rolls back the changes in r that order selects. If opts.Journal is nil, it only plans. The Result is valid even with
// an error.
func Run(ctx context.Context, r *Record, order Order, opts Options) (Result, error) {
	isPlan := opts.Journal == nil
	if !isPlan {
		opts.Memory = opts.Journal.Memory()
	}
	a := &attempt{opts: opts, record: r, isResumed: r.Unfinished() != nil, choice: choose(ctx, r, order, &opts)}
	a.nodes = a.choice.listNodes()
	var unrecorded error // a full disk must not prevent the rollback
	if !isPlan {
		unrecorded = a.begin()
	}
	a.manifest = a.choice.newManifest(a.nodes, opts.Memory.Creations) // after begin, which renames the snapshot directory
	err := a.walk(ctx)
	result := Result{Steps: a.manifest.Resources, Results: a.results, Report: a.report(), Reentries: a.listReentries()}
	for n, node := range a.nodes {
		if a.results[n].Acted {
			result.Changed = append(result.Changed, r.items[node.item].Object)
		}
	}
	if isPlan || err != nil || exit.StoppedShort(a.results) {
		return result, errors.Join(unrecorded, err)
	}
	err = a.finish(result.Report)
	result.Unheld = a.unheld
	return result, cmp.Or(unrecorded, err)
}

// begin records the start of the rollback, so that the next run can resume it if this one is killed.
func (a *attempt) begin() error {
	if err := a.record.log.setOpen(true); err != nil {
		return err
	}
	return a.record.add(&entry{Undo: &a.choice.order, Chosen: a.choice.chosen}, true)
}

// Unfinished returns the Order of an interrupted rollback, or nil. A rollback is resumed only once.
func (r *Record) Unfinished() *Order {
	if r == nil || r.attempts != 1 {
		return nil
	}
	return r.begun
}

// walk runs the rollback steps through the engine.
func (a *attempt) walk(ctx context.Context) (err error) {
	opts := engine.Options{
		Act: engine.Preview, Jobs: 1, Journal: engine.NoJournal{}, Watch: a.newWatch(),
		Boot: proc.BootID(), FindStray: proc.FindStray, Now: time.Now,
	}
	if a.opts.Journal != nil {
		opts.Act = a.offerTerminal(ctx, engine.Apply)
		opts.Journal = rollbackJournal{Journal: a.opts.Journal, owed: a.opts.Memory.OwedValues, runs: a.record.Runs}
		opts.RemembersState = true
		opts.HasTerminal = true // an interactive undo must not start while a service is watched; without a terminal, waiting is harmless
	}
	a.results, err = engine.Run(ctx, &model.Plan{Manifest: a.manifest, Memory: a.opts.Memory, Run: a.opts.RunID}, opts)
	a.isRestored = map[int]bool{}
	for n, node := range a.nodes { // if a path has two steps, the second result counts
		o := a.reword(n, a.results[n])
		a.results[n] = o
		a.isRestored[node.item] = o.Keep == "" && !o.Blocks()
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

// finish restores the ownership records, saves the hold, and marks the rollback as finished.
func (a *attempt) finish(report *model.UndoReport) error {
	unrestored := a.opts.Journal.Append(append(a.restoreCreations(), a.restoreLastStates()...), true)
	unsaved := a.saveHold(report)
	if err := errors.Join(unrestored, unsaved, a.restoreQuestions()); err != nil {
		return err
	}
	if a.record.begun == nil { // begin failed
		if err := a.record.add(&entry{Undo: &a.choice.order}, false); err != nil {
			return err
		}
	}
	if err := a.record.add(&entry{Undone: a.describeEnd()}, true); err != nil {
		return err
	}
	if a.opts.Whole != nil { // the apply may roll back more of the record, and closes it afterwards
		return Locate(a.opts.State).markClosed(a.record)
	}
	return Locate(a.opts.State).Close(a.record)
}

// saveHold stores the hold of this rollback and the rolled-back release, and describes the hold in report.
func (a *attempt) saveHold(report *model.UndoReport) error {
	own := a.newHold()
	if order := &a.choice.order; order.IsCutShort && !order.EndsLockOut() {
		a.unheld = own.ListChanged()
		return nil
	}
	listErr := a.opts.Journal.SaveRolledBack(DecodeRolledBack(a.opts.State.ReadRolledBack()).add(own).Encode())
	holds := DecodeHolds(a.opts.State.ReadHold()).add(own)
	hold := holds[len(holds)-1]
	unsaved := a.opts.Journal.SaveHold(holds.Encode())
	if unsaved == nil && !a.choice.order.OnlyRefreshes {
		report.Held, report.IsSticky, report.HoldTerms = hold.ListHeld(), hold.IsSticky, hold.describeTerms()
	}
	return errors.Join(unsaved, listErr)
}

// restoreQuestions rolls back the health checks stored for `settle check`, as far as the run was restored. A rollback
// of selected resources leaves them alone.
func (a *attempt) restoreQuestions() error {
	if a.choice.order.Only != nil {
		return nil
	}
	rollback := health.Rollback{Runs: a.record.Runs, Restored: map[string]bool{}, Left: map[string]bool{}}
	isBack := func(n int) bool {
		it := a.record.items[n]
		return !it.isRefresh() && (a.isRestored[n] || it.isRestored)
	}
	for _, s := range a.record.listSteps() {
		isRestored, isLeft := slices.ContainsFunc(s.Items, isBack), a.leavesChange(s)
		for _, id := range append([]string{s.ID}, s.Instances...) {
			if isRestored {
				rollback.Restored[id] = true
			}
			if isLeft {
				rollback.Left[id] = true
			}
		}
	}
	before, current := health.DecodeQuestions([]byte(a.record.questions)), health.DecodeQuestions(a.opts.State.ReadQuestions())
	return a.opts.Journal.SaveQuestions(rollback.Update(before, current).Encode())
}

// leavesChange reports whether a change of s is still in place after this rollback. A step.Remainder, such as a
// migration, does not count, because the previous release runs again.
func (a *attempt) leavesChange(s *step) bool {
	_, staying := a.countRestored(s)
	return staying > 0 || s.HasUndoFalse || a.record.findIrreversible(s) != ""
}

func (a *attempt) describeEnd() *undone {
	hasFailed := func(o model.Result) bool { return o.Status == model.Failed }
	end := &undone{At: time.Now(), HasFailed: slices.ContainsFunc(a.results, hasFailed)}
	for _, n := range a.choice.chosen {
		if a.isRestored[n] {
			end.Items = append(end.Items, n)
		}
	}
	for _, node := range a.nodes {
		if a.record.items[node.item].isRefresh() && !a.isRestored[node.item] {
			end.Owed = append(end.Owed, node.item)
		}
	}
	return end
}

// countRestored returns how many of a step's changed objects this rollback restored, and how many remain changed.
func (a *attempt) countRestored(s *step) (returned, staying int) {
	for _, n := range s.Items {
		switch it := a.record.items[n]; {
		case it.isRefresh() || it.isUnchanged():
		case a.isRestored[n]:
			returned++
		case !it.isRestored:
			staying++
		}
	}
	return returned, staying
}
