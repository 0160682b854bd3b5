package verdict

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/sshd"
	"github.com/settle-cm/settle/model"
)

// adminPrefix and a name are the key of an admin in Judge.before.
const adminPrefix = model.CheckAdmin + "/"

// reachableKey is set in Judge.before when sshd listened on a port that no firewall closed, and no admin was known,
// as with a directory service. The check of the port then tells of a firewall in place of the check of the admins.
const reachableKey = model.CheckPort + "/reachable"

const noAdminLeft = "no admin can log in and become root any more: "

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
		if t.ReadLockOut != nil {
			found := t.ReadLockOut(ctx, reached)
			lockOut.Reached = append(lockOut.Reached, found.Reached...)
			lockOut.Now, lockOut.Later = cmp.Or(lockOut.Now, found.Now), cmp.Or(lockOut.Later, found.Later)
		}
	}
	return lockOut
}

// askAccess adds to the signs what the firewalls say, and whether an admin is left.
func (j *Judge) askAccess(ctx context.Context, types []model.Type, signs []Answer) []Answer {
	firewalls := j.AddFirewalls(types)
	lockOut := ReadLockOut(ctx, firewalls, j.recall(reachedPrefix)...)
	m, _ := j.Current()
	if model.ComparesSSHSources.In(m.Edition) {
		j.reached = lockOut.Reached
	}
	closure := lockOut.Later
	if j.before[reachableKey] && !j.HasLogin() {
		closure = cmp.Or(lockOut.Now, closure)
	}
	at := slices.IndexFunc(signs, func(a Answer) bool { return a.ID == model.CheckPort })
	if at >= 0 && closure != nil {
		signs[at].Err, signs[at].IsOfFirewall = closure, true
	} else if at >= 0 && lockOut.Now == nil {
		signs[at].isAdmitted = slices.ContainsFunc(firewalls, func(t model.Type) bool { return t.ReadLockOut != nil })
	}
	if j.HasLogin() { // it tells more
		return signs
	}
	return append(signs, j.askAdmins(ctx, lockOut.Now)...)
}

// ForeseeAdmins returns the signs of the admins and of the caller for a run over ssh. A login says nothing of files that sshd has not read yet.
func (j *Judge) ForeseeAdmins(ctx context.Context) []Answer {
	if !j.Undoes || !j.HasLogin() {
		return nil
	}
	return append(j.askAdmins(ctx, nil), j.readSignsOf(ctx, func(t model.Type) bool { return t.LocksOut })...)
}

// noteReachable sets reachableKey. An sshd that the run first starts behind a firewall has taken no one's login.
func (j *Judge) noteReachable() {
	if j.HasLogin() || j.before[model.CheckAdmin] || !slices.ContainsFunc(j.answers, func(a Answer) bool { return a.isAdmitted }) {
		return
	}
	j.before[reachableKey] = sshd.Systemctl("is-active", "ssh.service", "ssh.socket", "sshd.service", "sshd.socket") == nil
}

// askAdmins returns the sign that an admin is left.
func (j *Judge) askAdmins(ctx context.Context, lockOut error) []Answer {
	var users []model.Admin
	_, types := j.Current()
	for _, t := range types {
		if t.ReadAdmins != nil {
			users = t.ReadAdmins(ctx)
		}
	}
	if users == nil {
		return nil
	}
	for i := 0; lockOut != nil && i < len(users); i++ {
		users[i].Err, users[i].HasSu = lockOut, false
	}
	j.judgeReach(ctx, users)
	a := Answer{Check: model.Check{ID: model.CheckAdmin, Undoes: true}, IsAsked: ctx.Err() == nil, IsSign: true, Admins: j.compareAdmins(users)}
	lost := a.Admins.Lost
	switch {
	case len(a.Admins.Now) > 0, len(lost) == 1 && lost[0].HasSu:
	case len(lost) == 0:
		a.Err = errors.New("no admin is known")
	case slices.ContainsFunc(users, func(u model.Admin) bool { return errors.Is(u.Err, errNarrowed) }):
		a.Err = errors.New(noAdminLeft + errNarrowed.Error())
	default:
		a.Err = errors.New(noAdminLeft + FindMistaken(a.Admins.Missed).Err.Error())
	}
	return []Answer{a}
}

// FindMistaken returns the one of some lost admins who is least likely to be a leaver: with an open account, or else with one that is not locked.
func FindMistaken(lost []model.Admin) model.Admin {
	at := slices.IndexFunc(lost, func(u model.Admin) bool { return !u.IsClosed })
	if at < 0 {
		at = slices.IndexFunc(lost, func(u model.Admin) bool { return !u.IsExpired })
	}
	return lost[max(at, 0)]
}

func (j *Judge) compareAdmins(users []model.Admin) (admins Admins) {
	admins.Users = users
	exists := map[string]bool{}
	for _, u := range users {
		exists[u.Name] = true
		switch was := j.before[adminPrefix+u.Name]; {
		case u.Err == nil:
			admins.Now, admins.HasSuccessor = append(admins.Now, u.Name), admins.HasSuccessor || !was
		case errors.Is(u.Err, errNarrowed) && j.keepsSources(u): // an undo has nothing to return to this one
		case was:
			admins.Lost = append(admins.Lost, u)
		}
	}
	for _, name := range j.recall(adminPrefix) {
		if !exists[name] {
			admins.Lost = append(admins.Lost, model.Admin{Name: name, IsClosed: true, Err: errors.New("the account of " + name + " is gone")})
		}
	}
	admins.Missed = slices.DeleteFunc(slices.Clone(admins.Lost), func(u model.Admin) bool { return j.IsLeaver(u.Name) })
	if len(admins.Missed) == 0 {
		admins.Missed = admins.Lost
	}
	return admins
}
