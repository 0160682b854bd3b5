package guessed

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// A run can narrow from where an admin logs in. An admin with a mistyped address is no admin.

var errOutOfReach = errors.New("AllowUsers, DenyUsers or from= of a key admits no remaining admin from the address of a known login; " +
	"if the addresses are right, apply with --again: over ssh, or after a login from one of them")

func isOutOfReach(u model.Admin) bool { return errors.Is(u.Err, errOutOfReach) }

// putOutOfReach fails all admins. su stays a way to root only for a user who logs in from anywhere.
func putOutOfReach(users []model.Admin) {
	hasOtherLogin := slices.ContainsFunc(users, func(u model.Admin) bool {
		return u.Err != nil && u.Reach != nil && u.Reach.Admits("*")
	})
	for i := range users {
		users[i].Err = cmp.Or(users[i].Err, errOutOfReach)
		users[i].HasSu = users[i].HasSu && hasOtherLogin
	}
}

// isWithinReach is false when the run has taken an address or an admin away, and no admin is known to get through.
func (g *guesser) isWithinReach(ctx context.Context, p past, users []model.Admin) bool {
	admins := filter(users, func(u model.Admin) bool { return u.Err == nil })
	keepers := filter(admins, p.keepsSources)
	// An admin who goes may have had the only right address.
	hasLostReach := slices.ContainsFunc(p.listAdmins(), func(name string) bool { return !hasName(keepers, name) })
	if len(admins) == 0 || !hasLostReach {
		return true
	}
	known, isAdmitted := g.tryLogins(ctx, admins)
	if isAdmitted {
		return true
	}
	if g.run.FollowsLockOut { // its undo has returned the keys of only one admin, so the others have kept the mistake
		known = append(known, "*")
	}
	if len(known) == 0 {
		return len(keepers) > 0 || p.looksLikeRightEdit(admins)
	}
	// An address that no admin uses may be an earlier mistake.
	return slices.ContainsFunc(keepers, func(u model.Admin) bool { return slices.ContainsFunc(known, u.Reach.Admits) })
}

// looksLikeRightEdit judges admins of whom no login is known, and none has all former addresses.
func (p past) looksLikeRightEdit(admins []model.Admin) bool {
	areAllNew := !slices.ContainsFunc(admins, func(u model.Admin) bool { return p.wasAdmin(u.Name) }) // as in a first run
	return areAllNew || slices.ContainsFunc(admins, p.keepsOneSource)
}

// tryLogins reports whether an admin is admitted from the address of an own login. If none is, it returns the
// addresses of those who stay.
func (g *guesser) tryLogins(ctx context.Context, admins []model.Admin) (known []string, isAdmitted bool) {
	root := slices.IndexFunc(admins, func(u model.Admin) bool { return u.Name == "root" })
	for _, u := range slices.Concat(admins[root+1:], admins[:root+1]) { // root comes last
		own := known
		if u.Name != "root" || len(known) == 0 { // beside other admins, root's logins may be those of a backup
			own = u.Reach.ListClients(ctx)
		}
		if slices.ContainsFunc(own, u.Reach.Admits) {
			return nil, true
		}
		if !g.isLeaver(u.Name) {
			known = append(known, own...)
		}
	}
	return known, false
}

// keepsOneSource reports whether an admin has a former address and no new one, as after a leaver's has gone.
// A new one may be a typo.
func (p past) keepsOneSource(u model.Admin) bool {
	former := p.listSources(u.Name)
	isRefused := func(source string) bool { return strings.HasPrefix(source, "!") }
	isNew := func(source string) bool { return !slices.Contains(former, source) }
	admitted := slices.DeleteFunc(u.Reach.ListSources(), isRefused)
	return len(admitted) > 0 && !slices.ContainsFunc(admitted, isNew)
}

// keepsSources reports whether an admin has all former addresses. A new admin needs those of any former one.
func (p past) keepsSources(u model.Admin) bool {
	keeps := func(name string) bool { return u.Reach.Keeps(p.listSources(name)) }
	if p.wasAdmin(u.Name) {
		return keeps(u.Name)
	}
	return slices.ContainsFunc(p.listAdmins(), keeps)
}
