package verdict

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// The keys in Judge.before that say from where ssh could be reached.
const (
	sourcePrefix  = model.CheckAdmin + " from " // then an admin, a space, and one of Reach.ListSources
	reachedPrefix = model.CheckPort + " from "  // then one of LockOut.Reached
)

var errNarrowed = errors.New("AllowUsers, DenyUsers or from= of a key admits no remaining admin from the address of a known login; " +
	"if the addresses are right, apply with --again: over ssh, or after a login from one of them")

// recall returns the rest of each key of Judge.before with a prefix.
func (j *Judge) recall(prefix string) (found []string) {
	for key := range j.before {
		if strings.HasPrefix(key, prefix) {
			found = append(found, key[len(prefix):])
		}
	}
	slices.Sort(found)
	return found
}

func (j *Judge) remember(prefix string, texts []string) {
	for _, text := range texts {
		j.before[prefix+text] = true
	}
}

// judgeReach fails all admins when the run has taken an address or an admin away, and none is known to get through.
func (j *Judge) judgeReach(ctx context.Context, users []model.Admin) {
	admins := slices.DeleteFunc(slices.Clone(users), func(u model.Admin) bool { return u.Err != nil })
	if !j.before[model.CheckAdmin] || j.isWithinReach(ctx, admins) {
		return
	}
	hasOtherLogin := slices.ContainsFunc(users, func(u model.Admin) bool { return u.Err != nil && u.Reach != nil && u.Reach.Admits("*") })
	for i := range users {
		users[i].Err, users[i].HasSu = cmp.Or(users[i].Err, errNarrowed), users[i].HasSu && hasOtherLogin
	}
}

func (j *Judge) isWithinReach(ctx context.Context, admins []model.Admin) bool {
	keepers := slices.DeleteFunc(slices.Clone(admins), func(u model.Admin) bool { return !j.keepsSources(u) })
	isNarrowed := func(u model.Admin) bool { return j.before[adminPrefix+u.Name] && !j.keepsSources(u) }
	hasLost := func(name string) bool { // the one who goes may have had the only right address
		return !slices.ContainsFunc(keepers, func(u model.Admin) bool { return u.Name == name })
	}
	if len(admins) == 0 || !slices.ContainsFunc(j.recall(adminPrefix), hasLost) {
		return true
	}
	known, isAdmitted := j.tryLogins(ctx, admins)
	if isAdmitted {
		return true
	}
	if j.FollowsLockOut { // its undo has returned the keys of only one admin, so the others have kept the mistake
		known = append(known, "*")
	}
	if len(known) == 0 { // in a first run, all admins may be new
		return len(keepers) > 0 || !slices.ContainsFunc(admins, isNarrowed) || slices.ContainsFunc(admins, j.keepsOneSource)
	}
	// An address that no admin uses may be an earlier mistake.
	return slices.ContainsFunc(keepers, func(u model.Admin) bool { return slices.ContainsFunc(known, u.Reach.Admits) })
}

// tryLogins reports whether an admin is admitted from the address of an own login. If none is, it returns the addresses of those who stay.
func (j *Judge) tryLogins(ctx context.Context, admins []model.Admin) (known []string, isAdmitted bool) {
	root := slices.IndexFunc(admins, func(u model.Admin) bool { return u.Name == "root" })
	for _, u := range slices.Concat(admins[root+1:], admins[:root+1]) { // root comes last
		own := known
		if u.Name != "root" || len(known) == 0 { // beside other admins, root may be a backup
			own = u.Reach.ListClients(ctx)
		}
		if slices.ContainsFunc(own, u.Reach.Admits) {
			return nil, true
		}
		if !j.IsLeaver(u.Name) {
			known = append(known, own...)
		}
	}
	return known, false
}

// keepsOneSource reports whether an admin has a former address and no new one, as after a leaver's has gone. A new one may be a typo.
func (j *Judge) keepsOneSource(u model.Admin) bool {
	former := j.recall(sourcePrefix + u.Name + " ")
	admitted := slices.DeleteFunc(u.Reach.ListSources(), func(source string) bool { return strings.HasPrefix(source, "!") })
	return len(admitted) > 0 && !slices.ContainsFunc(admitted, func(source string) bool { return !slices.Contains(former, source) })
}

// keepsSources reports whether an admin has all former addresses. A new one needs those of any former admin.
func (j *Judge) keepsSources(u model.Admin) bool {
	keeps := func(name string) bool { return u.Reach.Keeps(j.recall(sourcePrefix + name + " ")) }
	if j.before[adminPrefix+u.Name] {
		return keeps(u.Name)
	}
	return slices.ContainsFunc(j.recall(adminPrefix), keeps)
}
