package supervisor

import (
	"context"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
)

// Login is the way by which the operator has reached this machine. Only an apply with undo: auto asks it.
type Login interface {
	// User returns the account that has logged in.
	User() string
	// Prove is called before the first change. After an error the run does not ask for the login again.
	Prove(ctx context.Context, q LoginQuery) error
	// Guard is called before each change that can close a login, from any goroutine. It sees to it
	// that the run is undone if it is killed and nobody can log in. An error is only worth a note.
	Guard(ctx context.Context) error
	// Confirm is called after a run that has changed something, and once more after an undo. An error
	// says that the login is lost, unless the context has ended. It has its own patience.
	Confirm(ctx context.Context, q LoginQuery) error
	// HasMoved reports whether another login than that of the run has confirmed it.
	HasMoved() bool
	// NextUser returns the account of that other login, or "".
	NextUser() string
}

// LoginQuery names the run that a new login has to confirm.
type LoginQuery struct {
	Run, StateDir, Identity string
	MayClose                bool // the run has changed something that can close a login
	IsUndone                bool
}

// loginState is what a run knows of Options.Login.
type loginState struct {
	proof    sync.Once
	isProven bool

	mu          sync.Mutex // for guardLogin, which workers call
	isConfirmed bool       // nothing has changed since the last question
	lost        error      // its answer
	notes       []string
}

// hasLogin reports whether a new login tells of a lock-out.
func (s *Supervisor) hasLogin() bool { return s.login.isProven }

// proveLogin tries a new login before the first change, once.
func (s *Supervisor) proveLogin(ctx context.Context) {
	s.login.proof.Do(func() {
		if s.opts.Login == nil || !s.undoes() {
			return
		}
		err := s.opts.Login.Prove(ctx, s.newLoginQuery())
		if err != nil {
			s.login.notes = append(s.login.notes, err.Error())
		}
		s.login.isProven = err == nil
	})
}

func (s *Supervisor) newLoginQuery() LoginQuery {
	return LoginQuery{Run: s.opts.Report.Run, StateDir: s.opts.State.Dir, Identity: s.opts.State.Identity}
}

// guardLogin is called before each change.
func (s *Supervisor) guardLogin(ctx context.Context, checked *model.Result) {
	s.login.mu.Lock()
	defer s.login.mu.Unlock()
	s.login.isConfirmed = false
	if !s.hasLogin() || !mayCloseLogin(checked.Reversal) {
		return
	}
	err := s.opts.Login.Guard(ctx)
	if err != nil && !slices.Contains(s.login.notes, err.Error()) {
		s.login.notes = append(s.login.notes, err.Error())
	}
}

func mayCloseLogin(how *model.Reversal) bool {
	if how == nil || how.Lasting != "" { // nothing tells what it does
		return true
	}
	return slices.ContainsFunc(how.Subjects, func(s model.Subject) bool { return s.IsGate })
}

// confirmLogin returns why the operator can no longer log in, or nil.
func (s *Supervisor) confirmLogin(ctx context.Context) error {
	if s.hasLogin() && !s.login.isConfirmed && s.NeedsVerdict() {
		q := s.newLoginQuery()
		q.MayClose = s.recorder.Record().MayCloseLogin()
		s.login.lost = s.opts.Login.Confirm(ctx, q)
		s.login.isConfirmed = true
	}
	return s.login.lost
}

// confirmLoginAfterUndo returns the answer of a new login.
func (s *Supervisor) confirmLoginAfterUndo(ctx context.Context) verdict.Answer {
	q := s.newLoginQuery()
	q.IsUndone = true
	q.MayClose = true
	lost := s.opts.Login.Confirm(ctx, q)
	return s.answerLogin(ctx, lost)
}

// answerLogin returns the answer of the login, which has passed before the run.
func (s *Supervisor) answerLogin(ctx context.Context, lost error) verdict.Answer {
	s.judge.Before()[model.CheckLogin] = true
	return verdict.NewSign(ctx, model.Sign{ID: model.CheckLogin, Err: lost, IsFinal: true, Account: s.opts.Login.User()})
}
