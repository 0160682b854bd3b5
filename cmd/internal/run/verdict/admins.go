package verdict

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// adminPrefix and a name are the key of an admin in Judge.before.
const adminPrefix = model.CheckAdmin + "/"

// Admins is how the users who can log in and become root have changed since before the run.
type Admins struct {
	Now          []string
	Lost         []model.Admin
	HasSuccessor bool // one of Now is new
}

// askAdmins returns the sign that an admin is left. A new login tells more, so a run over ssh has none.
func (j *Judge) askAdmins(ctx context.Context, types []model.Type) []Answer {
	if !j.Undoes || j.HasLogin() {
		return nil
	}
	users := readAdmins(ctx, j.AddFirewalls(types))
	if users == nil {
		return nil
	}
	a := Answer{Check: model.Check{ID: model.CheckAdmin, Undoes: true}, IsAsked: ctx.Err() == nil, IsSign: true, Admins: j.compareAdmins(users)}
	lost := a.Admins.Lost
	switch {
	case len(a.Admins.Now) > 0, len(lost) == 1 && lost[0].HasSu:
	case len(lost) == 0:
		a.Err = errors.New("no admin is known")
	default:
		open := slices.IndexFunc(lost, func(u model.Admin) bool { return !u.IsClosed }) // a leaver is not the mistake
		a.Err = errors.New("no admin can log in and become root any more: " + lost[max(open, 0)].Err.Error())
	}
	return []Answer{a}
}

// readAdmins returns the users of the machine, or nil. What locks everybody out is the reason of each.
func readAdmins(ctx context.Context, types []model.Type) (users []model.Admin) {
	at := slices.IndexFunc(types, func(t model.Type) bool { return t.ReadAdmins != nil })
	if at >= 0 {
		users = types[at].ReadAdmins(ctx)
	}
	for _, t := range types {
		if t.ReadLockOut == nil || users == nil {
			continue
		}
		err := t.ReadLockOut(ctx)
		for i := 0; err != nil && i < len(users); i++ {
			users[i].Err, users[i].HasSu = err, false
		}
	}
	return users
}

func (j *Judge) compareAdmins(users []model.Admin) (admins Admins) {
	exists := map[string]bool{}
	for _, u := range users {
		exists[u.Name] = true
		switch was := j.before[adminPrefix+u.Name]; {
		case u.Err == nil:
			admins.Now, admins.HasSuccessor = append(admins.Now, u.Name), admins.HasSuccessor || !was
		case was:
			admins.Lost = append(admins.Lost, u)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(j.before)) {
		name, isAdmin := strings.CutPrefix(id, adminPrefix)
		if isAdmin && !exists[name] {
			admins.Lost = append(admins.Lost, model.Admin{Name: name, IsClosed: true, Err: errors.New("the account of " + name + " is gone")})
		}
	}
	return admins
}
