package verdict

import (
	"cmp"
	"context"

	"github.com/settle-cm/settle/model"
)

// Access guesses whether an admin can still log in. Package lockout/guessed has the guesses. Only a run with undo: auto asks.
type Access interface {
	// AddSigns returns the signs of the types, with what the firewalls say and whether an admin is left.
	AddSigns(ctx context.Context, before Before, signs []Answer) []Answer
	// ForeseeAdmins returns the sign that an admin is left once sshd has read its files, or nothing.
	ForeseeAdmins(ctx context.Context, before Before) []Answer
	// Remember adds to before what it needs of the answers from before the first change.
	Remember(before Before, answers []Answer)
}

// Admins is how the users who can log in and become root have changed since before the run.
type Admins struct {
	Now          []string
	Users        []model.Admin // all, also those who are no admins
	Lost         []model.Admin
	Missed       []model.Admin // Lost without the leavers, or all of Lost when only leavers are lost
	HasSuccessor bool          // one of Now is new
}

// ReadLockOut returns what the firewalls among some types say. reached is from an earlier answer.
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

// ForeseeAdmins returns the signs of the admins and of the caller for a run over ssh. A login says nothing of
// files that sshd has not read yet.
func (j *Judge) ForeseeAdmins(ctx context.Context) []Answer {
	if !j.run.Undoes() || !j.run.HasLogin {
		return nil
	}
	admins := j.opts.Access.ForeseeAdmins(ctx, j.before)
	return append(admins, j.readSignsOf(ctx, func(t model.Type) bool { return t.LocksOut })...)
}
