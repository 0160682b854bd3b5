package supervisor

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/settle-cm/settle/cmd/internal/run/lockout"
	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/journal"
)

// Options are what a supervisor needs of its run.
type Options struct {
	Mode      model.UndoMode
	Selection model.Selection
	Rollout   time.Time     // when the operator began the run over ssh, else zero
	Login     lockout.Login // nil unless an apply has come over ssh

	IsPlan, HasSavedPlan, SkipGuards, Again, HasNextLogin bool

	State   journal.Store    // its Dir is "" for a run without state
	Journal *journal.Journal // nil for a plan, and without state
	Memory  *model.Memory    // of the run; an undo before the walk brings it up to date
	Report  *model.Report    // gets the checks, the undo and the hold

	Logins lockout.Machine

	Project func() Project
	// Reload loads the manifest again. Its types then forget what they have foreseen in a plan.
	Reload func(context.Context)
	// NewReversers returns reversers that have read nothing of the machine yet.
	NewReversers func(*secret.Redactor) map[string]model.Reverser
	RestoreCheck func(form []byte) (model.FactReader, error) // see model.StorableCheck
	// PassGate returns an error unless the run may change the machine.
	PassGate func(context.Context) error
	// Await shows that the run waits for a check, until the returned function is called.
	Await func(check string) (done func())
	// Inform prints a message that is no part of the report.
	Inform func(message string)
	// Note and Warn add to the report. Insist adds a warning that is printed with --quiet too, and Alert such a note.
	Note, Warn, Insist, Alert func(message, suggestion string)
}

// Project is the manifest of a run as it is loaded by now. That changes from pass to pass.
type Project struct {
	Whole, Selected *model.Manifest
	Types           []model.Type
	Secrets         []string
	Redactor        *secret.Redactor
	IsComplete      bool // no resource waits for a fact
}

// Supervisor is the supervisor of one run. It is a walk.Supervisor.
type Supervisor struct {
	opts     Options
	recorder *undo.Recorder // nil for a plan, and with undo: never
	judge    *verdict.Judge
	logins   *lockout.Policy

	holds     holdStates
	refreshes refreshLog
	objection objectionCache
	walked    Walked // zero until JudgeAndUndo
}

// New returns the supervisor of a run. Start has to be called next.
func New(opts Options) *Supervisor {
	if opts.State.Dir == "" {
		opts.Mode = model.UndoNever
	}
	s := &Supervisor{opts: opts}
	s.logins = lockout.New(lockout.Options{
		Mode: opts.Mode, Selection: opts.Selection, IsPlan: opts.IsPlan, IsOverSSH: !opts.Rollout.IsZero(), Login: opts.Login,
		State: opts.State, Journal: opts.Journal, Report: opts.Report, Machine: opts.Logins, Supervisor: s.serveLogins(),
		Await: opts.Await, Note: opts.Note, Warn: opts.Warn, Insist: opts.Insist, Alert: opts.Alert, HasNextLogin: opts.HasNextLogin,
	})
	return s
}

func (s *Supervisor) serveLogins() lockout.Supervisor {
	return lockout.Supervisor{
		Current: func() (*model.Manifest, []model.Type) {
			p := s.opts.Project()
			return p.Whole, p.Types
		},
		Redactor:  func() *secret.Redactor { return s.opts.Project().Redactor },
		Creations: func() []*model.Creation { return s.opts.Memory.Creations },
		Judge:     func() *verdict.Judge { return s.judge },
		Record:    func() *undo.Record { return s.recorder.Record() },
		Reversers: s.newReversers, Undoes: s.undoes, NeedsVerdict: s.NeedsVerdict, FollowsLockOut: s.holds.hasLockOut,
		ListPostponed: s.listPostponed, IsRefreshed: s.refreshes.isTaken,
	}
}

// Logins returns the policy that the run follows for logins.
func (s *Supervisor) Logins() *lockout.Policy { return s.logins }

// Start finishes what earlier undos have left open, and prepares the record, the hold and the checks of this run.
// After an error no resource may act, but the supervisor still serves the report.
func (s *Supervisor) Start(ctx context.Context) error {
	if s.opts.State.Dir == "" {
		s.judge = s.newJudge(nil)
		return nil
	}
	unopened := s.openRecord(ctx)
	s.logins.Start(unopened != nil)
	s.findHolds(ctx)
	unrepeated := s.repeatRefreshes(ctx)
	s.judge = s.newJudge(s.opts.State.ReadChecks())
	return cmp.Or(unopened, unrepeated)
}

// openRecord continues an undo that was killed, and makes the recorder. That inherits a record without a verdict.
func (s *Supervisor) openRecord(ctx context.Context) error {
	records := undo.Locate(s.opts.State)
	open, err := records.FindOpen()
	if s.opts.Journal == nil { // a plan leaves err to the apply
		if open.Unfinished() != nil {
			s.opts.Warn("the apply first continues the undo of run "+open.Run()+", which this plan does not show", "settle undo finishes it")
		} else if run := s.opts.Logins.Access.Undoing; run != "" {
			s.opts.Note("if no admin gets in, the apply first continues the undo of run "+run+", which this plan does not show", "")
		}
		return nil
	}
	if err != nil { // it must not block the apply that repairs the machine
		s.opts.Note(err.Error(), "")
	}
	if open.Unfinished() != nil {
		if err := s.continueUndo(ctx, open); err != nil {
			return err
		}
		open = nil
	}
	if open == nil {
		if err := s.continueLayers(ctx); err != nil {
			return err
		}
	}
	if s.opts.Mode == model.UndoNever { // a later run must not take what this one changes for the work of that record
		return records.Close(open)
	}
	s.recorder = &undo.Recorder{
		Store: records, Run: s.opts.Report.Run, Rollout: s.opts.Rollout, Creations: s.opts.Memory.Creations,
		Reversers: sync.OnceValue(s.newReversers), ReadHold: s.opts.State.ReadHold, ReadFreeSpace: files.ReadFreeSpace,
		Questions: s.opts.State.ReadQuestions,
		Start:     func() map[string]bool { return s.judge.Before() },
		Redact:    func(text string) string { return s.opts.Project().Redactor.Redact(text) },
		Current: func() (*model.Manifest, []string) {
			p := s.opts.Project()
			return p.Whole, p.Secrets
		},
	}
	return s.recorder.Inherit(open)
}

func (s *Supervisor) newReversers() map[string]model.Reverser {
	return s.opts.NewReversers(s.opts.Project().Redactor)
}

func (s *Supervisor) newJudge(last []byte) *verdict.Judge {
	opts := verdict.Options{
		Await: s.opts.Await,
		Current: func() (*model.Manifest, []model.Type) {
			return s.findWhole(), s.opts.Project().Types
		},
		IsPlan: s.opts.IsPlan, Last: last, Skips: s.skips, HasLogin: s.logins.HasLogin,
		Undoes: s.undoes(), Access: s.logins, MayUndo: s.mayUndo, FindFormer: s.findFormer, Inform: s.opts.Inform,
	}
	if inherited := s.recorder.Record(); inherited != nil {
		opts.Inherited = inherited.Before
	}
	return verdict.New(opts)
}

// findWhole returns the whole manifest, with all facts that have been read.
func (s *Supervisor) findWhole() *model.Manifest {
	return cmp.Or(s.walked.WithFacts, s.opts.Project().Whole)
}

// skips reports whether a check is not asked: with --no-guards, or when the run has none of the resources that it covers.
func (s *Supervisor) skips(c model.Check) bool {
	if s.opts.SkipGuards {
		return true
	}
	if s.opts.Selection.SelectsAll() || len(c.Covers) == 0 {
		return false
	}
	selected := s.opts.Project().Selected.ListIDs()
	return !slices.ContainsFunc(c.Covers, func(id string) bool { return selected[id] })
}

// Recorder returns what records the changes of the run. It is nil for a plan, and with undo: never.
func (s *Supervisor) Recorder() *undo.Recorder { return s.recorder }

// NeedsReversal reports whether a check has to say how its change is taken back. A plan asks that too.
func (s *Supervisor) NeedsReversal() bool { return s.opts.Mode != model.UndoNever }

// undoes reports whether the run takes itself back when it has made the machine worse.
func (s *Supervisor) undoes() bool { return s.opts.Mode == model.UndoAuto && s.recorder != nil }

// BeforeChange asks what passes before the first change, and has the host guard a change that can close the login.
func (s *Supervisor) BeforeChange(ctx context.Context, r *model.Resource, checked *model.Result) {
	s.objection.noteChange(r, checked)
	s.logins.Begin(ctx)
	s.judge.Begin(ctx)
	s.logins.Guard(ctx, checked)
}

// Close saves what later runs have to know.
func (s *Supervisor) Close() error {
	if s.opts.Journal == nil {
		return nil
	}
	unclosed := s.recorder.Close()
	unexpired := undo.Locate(s.opts.State).Expire()
	unsaved := s.opts.Journal.SaveChecks(s.judge.Encode())
	unsavedForms := s.saveForms()
	unsavedAccess := s.logins.Save()
	return errors.Join(unclosed, unexpired, unsaved, unsavedForms, unsavedAccess)
}
