package lockout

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
	// TryNext tries the next login in the middle of the run. It returns its account, or "" if it fails.
	TryNext(ctx context.Context) string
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

// loginState is what a run knows of its login.
type loginState struct {
	Login // nil unless an apply has come over ssh
	proof sync.Once

	mu           sync.Mutex // for Guard, which workers call
	isConfirmed  bool       // nothing has changed since the last question
	lost         error      // its answer
	isNextTried  bool       // nothing has changed since HandOver has asked
	hasSuccessor bool       // its answer
	notes        []string
}

// ProveLogin tries a new login before the first change, once.
func (p *Policy) ProveLogin(ctx context.Context) {
	p.login.proof.Do(func() {
		if p.login.Login == nil || !p.run.Undoes() {
			return
		}
		err := p.login.Prove(ctx, p.newLoginQuery())
		if err != nil {
			p.login.notes = append(p.login.notes, err.Error())
		}
		p.run.HasLogin = err == nil
	})
}

// NoteLogin reports why the login is not checked, or not guarded.
func (p *Policy) NoteLogin() {
	for _, note := range p.login.notes {
		p.run.Note(note, "")
	}
}

func (p *Policy) newLoginQuery() LoginQuery {
	return LoginQuery{Run: p.run.Report().Run, StateDir: p.run.State().Dir, Identity: p.run.State().Identity}
}

// Guard is called before each change, after Begin. It has the host guard a change that can close the login.
func (p *Policy) Guard(ctx context.Context, checked *model.Result) {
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
	if how == nil || how.Lasting != "" { // nothing tells what it does
		return true
	}
	return slices.ContainsFunc(how.Subjects, func(s model.Subject) bool { return s.IsGate })
}

// HandOver tells a change whether it may end the logins of the operator's account. isMeant says that the run
// names a next login. hasWorked says that this is another account's, and has just worked; a plan assumes that.
func (p *Policy) HandOver(ctx context.Context, isPreview bool) (isMeant, hasWorked bool) {
	if !p.run.HasNextLogin || p.run.Undo != model.UndoAuto {
		return false, false
	}
	if isPreview || p.login.Login == nil {
		return true, true
	}
	p.ProveLogin(ctx)
	p.login.mu.Lock()
	defer p.login.mu.Unlock()
	if p.run.HasLogin && !p.login.isNextTried {
		user := p.login.TryNext(ctx)
		p.login.isNextTried, p.login.hasSuccessor = true, user != "" && user != p.login.User()
	}
	return true, p.login.hasSuccessor
}

// confirmLogin returns why the operator can no longer log in, or nil.
func (p *Policy) confirmLogin(ctx context.Context) error {
	if p.run.HasLogin && !p.login.isConfirmed && p.run.NeedsVerdict() {
		q := p.newLoginQuery()
		q.MayClose = p.run.Record().MayCloseLogin()
		p.login.lost = p.login.Confirm(ctx, q)
		p.login.isConfirmed = true
	}
	return p.login.lost
}

// confirmLoginAfterUndo returns the answer of a new login.
func (p *Policy) confirmLoginAfterUndo(ctx context.Context) verdict.Answer {
	q := p.newLoginQuery()
	q.IsUndone = true
	q.MayClose = true
	lost := p.login.Confirm(ctx, q)
	return p.answerLogin(ctx, lost)
}

// answerLogin returns the answer of the login, which has passed before the run.
func (p *Policy) answerLogin(ctx context.Context, lost error) verdict.Answer {
	p.judge.Before()[model.CheckLogin] = true
	return verdict.NewSign(ctx, model.Sign{ID: model.CheckLogin, Err: lost, IsFinal: true, Account: p.login.User()})
}
