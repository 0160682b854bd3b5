package run

import "context"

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
