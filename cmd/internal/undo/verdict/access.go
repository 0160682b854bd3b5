package verdict

import (
	"cmp"
	"context"

	"github.com/settle-cm/settle/model"
)

// Access guesses whether an admin can still log in. Package lockout/guessed implements it. It is used only with `undo:
// auto`.
type Access interface {
	// AddBuiltinChecks extends the built-in check results with the firewall state and whether an admin can log in.
	AddBuiltinChecks(ctx context.Context, before Before, signs []Answer) []Answer
	// PredictAdmins predicts whether an admin can log in once sshd reloads its configuration. It returns nil if it cannot
	// tell.
	PredictAdmins(ctx context.Context, before Before) []Answer
	// Remember stores in before what it needs from the results before the first change.
	Remember(before Before, answers []Answer)
}

// Admins describes how a run changed the set of users who can log in and become root.
type Admins struct {
	Now          []string
	Users        []model.Admin // all users, including non-admins
	Lost         []model.Admin
	Missed       []model.Admin // Lost minus users removed on purpose, or all of Lost if that leaves none
	HasSuccessor bool          // Now includes a new admin
}

// ReadLockOut reports whether the firewalls among types block ssh. reached is LockOut.Reached from an earlier call.
func ReadLockOut(ctx context.Context, types []model.Type, reached ...string) (lockOut model.LockOut) {
	for _, t := range types {
		if t.ReadLockOut == nil {
			continue
		}
		found := t.ReadLockOut(ctx, reached)
		lockOut.Reached = append(lockOut.Reached, found.Reached...)
		lockOut.Now = cmp.Or(lockOut.Now, found.Now)
		lockOut.Later = cmp.Or(lockOut.Later, found.Later)
	}
	return lockOut
}

// PredictAdmins predicts, for a run over ssh, whether the admins and the current user will keep their access. A real login
// cannot test configuration that sshd has not loaded yet.
func (j *Judge) PredictAdmins(ctx context.Context) []Answer {
	if !j.run.HasAutoUndo() || !j.run.HasLogin {
		return nil
	}
	admins := j.opts.Access.PredictAdmins(ctx, j.before)
	return append(admins, j.runBuiltinChecksOf(ctx, func(t model.Type) bool { return t.LocksOut })...)
}
