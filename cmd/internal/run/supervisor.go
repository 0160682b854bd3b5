package run

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// supervisor is the part of a run that records its changes, judges them, and takes them back. It is a walk.Supervisor.
type supervisor struct {
	*run
	mode      model.UndoMode
	store     journal.Store
	recorder  *undo.Recorder // nil for a plan, and with undo: never
	judge     *verdict.Judge
	login     loginState
	withFacts *model.Manifest        // see readFactsOfChecks
	objection atomic.Pointer[string] // of FindObjection; nil when more than plain removals has acted since
	holding

	failedRefreshes sync.Map // the error of each, by id
	refreshed       sync.Map // has the ids of the resources that have taken a refresh
}

// loginState is what a run knows of Request.Login.
type loginState struct {
	mu          sync.Mutex
	proof       sync.Once
	isProven    bool
	isConfirmed bool  // nothing has changed since the last question
	lost        error // its answer
	notes       []string
}

// supervise continues an undo that was killed, and prepares the records and the checks of this run.
func (r *run) supervise(ctx context.Context) error {
	l := r.l
	s := &supervisor{run: r, mode: cmp.Or(r.Undo, l.Whole.Undo, model.UndoNever), store: l.locateState()}
	r.supervisor = s
	opts := verdict.Options{
		Current: func() (*model.Manifest, []model.Type) { return cmp.Or(s.withFacts, l.Whole), l.types }, Skips: s.skips, IsPlan: r.Mode == "plan",
		MayUndo: s.mayUndo, HasLogin: func() bool { return s.login.isProven }, Inform: r.show.Inform,
		AddFirewalls: func(types []model.Type) []model.Type { return addFirewalls(l.Source, types) },
	}
	var err error
	if s.store.Dir == "" {
		s.mode = model.UndoNever
	} else {
		err, opts.Last = s.openRecords(ctx), s.store.ReadChecks()
		s.findHold(ctx)
		err = cmp.Or(err, s.repeatRefreshes(ctx))
	}
	if inherited := s.recorder.Record(); inherited != nil {
		opts.Inherited = inherited.Before
	}
	opts.Undoes = s.mode == model.UndoAuto && s.recorder != nil
	opts.FollowsLockOut = cmp.Or(s.hold, s.lifted, &undo.Hold{}).IsOfLockOut
	opts.IsLeaver = s.isLeaver
	s.judge = verdict.New(opts)
	return err
}

// skips reports whether a check is not asked: with --no-guards, or when the run has none of the resources that it covers.
func (s *supervisor) skips(c model.Check) bool {
	if s.SkipGuards || s.Selection.SelectsAll() || len(c.Covers) == 0 {
		return s.SkipGuards
	}
	selected := s.l.Manifest.ListIDs()
	return !slices.ContainsFunc(c.Covers, func(id string) bool { return selected[id] })
}

// openRecords deals with what the last run has left open.
func (s *supervisor) openRecords(ctx context.Context) error {
	if s.state.locked == nil {
		if open := s.findUnfinished(); open != nil {
			s.l.warn("the apply first continues the undo of run "+open.Run()+", which this plan does not show", "settle undo finishes it")
		}
		return nil
	}
	records := undo.Locate(s.store)
	open, err := records.FindOpen()
	if err != nil { // it must not block the apply that repairs the machine
		s.note(err.Error(), "")
	}
	if order := open.Unfinished(); order != nil {
		if err := s.passGate(ctx); err != nil {
			return err
		}
		s.show.Inform("continuing the undo of run " + open.Run())
		err := s.undoByItself(ctx, open, *order)
		s.state.Memory, open = s.state.replay(), nil
		if err != nil {
			return err
		}
	}
	if s.mode == model.UndoNever { // a later run must not take what this one changes for the work of that record
		return records.Close(open)
	}
	s.recorder = &undo.Recorder{
		Store: records, Run: s.l.Report.Run, Rollout: s.Rollout, Creations: s.state.Creations, Start: func() map[string]bool { return s.judge.Before() },
		Reversers: sync.OnceValue(func() map[string]model.Reverser { return s.newReversers(s.l.Redactor) }),
		Current:   func() (*model.Manifest, []string) { return s.l.Whole, s.l.Secrets },
		Redact:    func(text string) string { return s.l.Redactor.Redact(text) },
	}
	return s.recorder.Inherit(open)
}

// findUnfinished returns the record whose undo the next apply continues, or nil.
func (r *run) findUnfinished() *undo.Record {
	if r.l.Report.State.Dir == "" {
		return nil
	}
	open, _ := undo.Locate(r.l.locateState()).FindOpen() // the apply reports an error
	if open.Unfinished() == nil {
		return nil
	}
	return open
}

// BeforeChange asks what passes before the first change, and has the host guard a change that can close the login.
func (s *supervisor) BeforeChange(ctx context.Context, r *model.Resource, checked *model.Result) {
	if !r.Removal || !isPlain(checked) {
		s.objection.Store(nil)
	}
	s.proveLogin(ctx)
	s.judge.Begin(ctx)
	s.login.mu.Lock()
	defer s.login.mu.Unlock()
	s.login.isConfirmed = false
	how := checked.Reversal
	if !s.login.isProven || how != nil && how.Lasting == "" && !slices.ContainsFunc(how.Subjects, func(s model.Subject) bool { return s.IsGate }) {
		return
	}
	if err := s.Login.Guard(ctx); err != nil && !slices.Contains(s.login.notes, err.Error()) {
		s.login.notes = append(s.login.notes, err.Error())
	}
}

func (s *supervisor) proveLogin(ctx context.Context) {
	s.login.proof.Do(func() {
		if s.Login == nil || !s.judge.Undoes {
			return
		}
		err := s.Login.Prove(ctx, s.newLoginQuery())
		if s.login.isProven = err == nil; err != nil {
			s.login.notes = append(s.login.notes, err.Error())
		}
	})
}

func (s *supervisor) newLoginQuery() LoginQuery {
	return LoginQuery{Run: s.l.Report.Run, StateDir: s.store.Dir, Identity: s.store.Identity}
}

// confirmLogin returns why the operator can no longer log in, or nil.
func (s *supervisor) confirmLogin(ctx context.Context) error {
	if s.login.isProven && !s.login.isConfirmed && s.needsVerdict() {
		q := s.newLoginQuery()
		q.MayClose = s.recorder.Record().MayCloseLogin()
		s.login.lost, s.login.isConfirmed = s.Login.Confirm(ctx, q), true
	}
	return s.login.lost
}

// FindObjection asks the checks before a late removal.
func (s *supervisor) FindObjection(ctx context.Context, checked *model.Result) string {
	if known := s.objection.Load(); known != nil && isPlain(checked) {
		return *known
	}
	id := s.askForObjection(ctx)
	s.objection.Store(&id)
	return id
}

// isPlain reports whether a removal takes only files, which any undo brings back. Without a record all count as plain.
func isPlain(checked *model.Result) bool {
	how := cmp.Or(checked.Reversal, &model.Reversal{})
	return how.Lasting == "" && !slices.ContainsFunc(how.Subjects, func(s model.Subject) bool { return s.Kind != model.ObjectPath || s.Account != "" })
}

func (s *supervisor) askForObjection(ctx context.Context) string {
	if s.Mode == "apply" {
		s.proveLogin(ctx)
	}
	return s.judge.FindObjection(ctx)
}

// BeforeReboot asks the checks and the login. The run may end with the reboot, so it gets its verdict here.
func (s *supervisor) BeforeReboot(ctx context.Context) (string, error) {
	if id := s.askForObjection(ctx); id != "" {
		return id, nil
	}
	answers := s.addFailedRefreshes(s.judge.Ask(ctx))
	if at := slices.IndexFunc(answers, s.judge.IsWorse); at >= 0 && s.judge.Undoes {
		return answers[at].ID, nil
	}
	if s.confirmLogin(ctx) != nil {
		return model.CheckLogin, nil //nolint:nilerr // the verdict reports a lost login
	}
	foreseen := s.foreseeLockOut(ctx)
	if len(foreseen) > 0 {
		return foreseen[0].ID, nil
	}
	return "", s.recorder.Seal(ctx, undo.VerdictGiven, false)
}

// needsVerdict reports whether this run has changed something, or an earlier one that was stopped.
func (s *supervisor) needsVerdict() bool {
	r := s.recorder.Record()
	return r.HasChanged() && r.Verdict == undo.VerdictNone
}

// mayUndo reports whether the run would take something back for a check that covers some resources.
// A part of the manifest need not work without the rest.
func (s *supervisor) mayUndo(covers []string) bool {
	return s.needsVerdict() && s.Selection.SelectsAll() && s.recorder.Record().Concerns(undo.Order{Only: s.listScope(covers), IsAutomatic: true})
}

// listScope returns some resources with all that they require or subscribe to. nil stands for the run.
func (s *supervisor) listScope(covers []string) []string {
	if s.hold != nil { // the run may have done the other half of a held change
		return nil
	}
	if len(covers) == 0 {
		return covers
	}
	return slices.AppendSeq(slices.Clone(covers), maps.Keys(model.Selection{Only: covers}.Select(s.l.Whole).ListIDs()))
}

// close saves what later runs have to know.
func (s *supervisor) close() error {
	if s.state.locked == nil {
		return nil
	}
	return errors.Join(s.recorder.Close(), undo.Locate(s.store).Expire(), s.state.locked.SaveChecks(s.judge.Encode()))
}
