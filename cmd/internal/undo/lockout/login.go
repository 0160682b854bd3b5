package lockout

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
)

// Login checks that the controller can still reach this host over ssh. Only an apply with `undo: auto` uses it.
type Login interface {
	// User returns the account that has logged in.
	User() string
	// Prove tries a new login before the first change. If it fails, the run makes no further login checks.
	Prove(ctx context.Context, q LoginQuery) error
	// Guard arranges a rollback in case the run is killed and nobody can log in. It is called, from any goroutine, before
	// each change that can break a login. An error only produces a note.
	Guard(ctx context.Context) error
	// Confirm tries a new login after a run that made changes, and again after a rollback. It retries on its own. An error
	// means that the login is lost, unless ctx is done or the error is ErrNotAsked.
	Confirm(ctx context.Context, q LoginQuery) error
	// TryNext tries the login given by --next-login during the run. It returns the account name, or "" on failure.
	TryNext(ctx context.Context) string
	// HasMoved reports whether the run was confirmed through a different login than it started with.
	HasMoved() bool
	// NextUser returns the account of the new login if HasMoved is true, or "".
	NextUser() string
}

// LoginQuery identifies the run that a new ssh login must confirm.
type LoginQuery struct {
	Run, StateDir, Identity string
	MayClose                bool // the run made a change that can break a login
	IsUndone                bool
	IsFinal                 bool // the rollback for a lost login is complete, so the result is only reported
}

// ErrNotAsked is returned by Login.Confirm for a query with IsFinal, if the controller is gone.
var ErrNotAsked = errors.New("the controller has not reconnected")

// loginState caches the results of a run's ssh login checks.
type loginState struct {
	Login      // nil unless this is an apply over ssh
	firstCheck sync.Once
	isFinal    bool // see LoginQuery.IsFinal

	mu             sync.Mutex // Guard is called from worker goroutines
	isConfirmed    bool       // no change since the last Login.Confirm
	lost           error      // result of the last Login.Confirm
	isNextTried    bool       // no change since the last Login.TryNext
	nextLoginWorks bool       // Login.TryNext logged in as another user
	notes          []string
}

// CheckFirstLogin checks, once and before the first change, that a new ssh login works.
func (p *Policy) CheckFirstLogin(ctx context.Context) {
	p.login.firstCheck.Do(func() {
		if p.login.Login == nil || !p.run.HasAutoUndo() {
			return
		}
		err := p.login.Prove(ctx, p.newLoginQuery())
		if err != nil {
			p.login.notes = append(p.login.notes, err.Error())
		}
		p.run.HasLogin = err == nil
	})
}

// NoteLogin reports why the ssh login could not be checked or protected by Guard.
func (p *Policy) NoteLogin() {
	for _, note := range p.login.notes {
		p.run.Note(note, "")
	}
}

func (p *Policy) newLoginQuery() LoginQuery {
	return LoginQuery{Run: p.run.Report().Run, StateDir: p.run.State().Dir, Identity: p.run.State().Identity}
}

// Guard is called before each change, after Begin. If the change can break the ssh login, Guard has the host roll back
// should the run be killed and nobody can log in.
func (p *Policy) Guard(ctx context.Context, checked *model.Result) {
	p.PrepareLoginTest(ctx, checked.Reversal)
	p.login.mu.Lock()
	defer p.login.mu.Unlock()
	p.login.isConfirmed, p.login.isNextTried = false, false
	if !p.run.HasLogin || !mayCloseLogin(checked.Reversal) {
		return
	}
	err := p.login.Guard(ctx)
	if err != nil && !slices.Contains(p.login.notes, err.Error()) {
		p.login.notes = append(p.login.notes, err.Error())
	}
}

func mayCloseLogin(how *model.Reversal) bool {
	if how == nil || how.Lasting != "" { // its effects are unknown
		return true
	}
	return slices.ContainsFunc(how.Targets, func(s model.UndoTarget) bool { return s.IsGate })
}

// HandOver reports whether a change may disable the account that the controller logged in with. isMeant is true if
// --next-login was given. hasWorked is true if that login belongs to another account and has just succeeded; a plan assumes
// so.
func (p *Policy) HandOver(ctx context.Context, isPreview bool) (isMeant, hasWorked bool) {
	if !p.run.HasNextLogin || p.run.Undo != model.UndoAuto {
		return false, false
	}
	if isPreview || p.login.Login == nil {
		return true, true
	}
	p.CheckFirstLogin(ctx)
	p.login.mu.Lock()
	defer p.login.mu.Unlock()
	if p.run.HasLogin && !p.login.isNextTried {
		user := p.login.TryNext(ctx)
		p.login.isNextTried, p.login.nextLoginWorks = true, user != "" && user != p.login.User()
	}
	return true, p.login.nextLoginWorks
}

// confirmLogin returns an error if the controller can no longer log in over ssh.
func (p *Policy) confirmLogin(ctx context.Context) error {
	if p.run.HasLogin && !p.login.isConfirmed && p.run.NeedsVerification() {
		q := p.newLoginQuery()
		q.MayClose = p.run.Record().MayCloseLogin()
		p.login.lost = p.login.Confirm(ctx, q)
		p.login.isConfirmed = true
	}
	return p.login.lost
}

// confirmLoginAfterUndo tries a new ssh login after a rollback.
func (p *Policy) confirmLoginAfterUndo(ctx context.Context) verdict.Answer {
	q := p.newLoginQuery()
	q.IsUndone = true
	q.MayClose = true
	q.IsFinal = p.login.isFinal
	lost := p.login.Confirm(ctx, q)
	answer := p.newLoginResult(ctx, lost)
	if errors.Is(lost, ErrNotAsked) {
		answer.IsAsked, answer.Err = false, nil
	}
	return answer
}

// newLoginResult converts the outcome of a login attempt to a health check result, and marks that check as having passed
// before the run.
func (p *Policy) newLoginResult(ctx context.Context, lost error) verdict.Answer {
	p.judge.Before()[model.CheckLogin] = true
	return verdict.NewBuiltinAnswer(ctx, model.Sign{ID: model.CheckLogin, Err: lost, IsFinal: true, Account: p.login.User()})
}
