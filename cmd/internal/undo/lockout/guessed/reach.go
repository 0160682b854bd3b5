package guessed

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// errOutOfReach means that the run restricted the admins to client addresses that none of them is known to use, perhaps by
// a typo.

var errOutOfReach = errors.New("AllowUsers, DenyUsers or from= of a key admits no remaining admin from the address of a known login; " +
	"if the addresses are right, apply with --again: over ssh, or after a login from one of them")

func isOutOfReach(u model.Admin) bool { return errors.Is(u.Err, errOutOfReach) }

// putOutOfReach marks all admins as unable to log in. su still counts as a way to root only if a non-admin can log in from
// anywhere.
func putOutOfReach(users []model.Admin) {
	hasOtherLogin := slices.ContainsFunc(users, func(u model.Admin) bool {
		return u.Err != nil && u.Reach != nil && u.Reach.Admits("*")
	})
	for i := range users {
		users[i].Err = cmp.Or(users[i].Err, errOutOfReach)
		users[i].HasSu = users[i].HasSu && hasOtherLogin
	}
}

// isWithinReach reports whether an admin can probably still connect. It is false if the run removed an allowed address or
// an admin, and no remaining admin is known to get through.
func (g *guesser) isWithinReach(ctx context.Context, p baseline, users []model.Admin) bool {
	admins := filter(users, func(u model.Admin) bool { return u.Err == nil })
	keepers := filter(admins, p.keepsSources)
	// A removed admin may have had the only correct address.
	hasLostReach := slices.ContainsFunc(p.listAdmins(), func(name string) bool { return !hasName(keepers, name) })
	if len(admins) == 0 || !hasLostReach {
		return true
	}
	known, isAdmitted := g.matchLoginHistory(ctx, admins)
	if isAdmitted {
		return true
	}
	if g.run.HasLockOutHold { // the rollback fixed only one admin's keys; the others are still wrong
		known = append(known, "*")
	}
	if len(known) == 0 {
		return len(keepers) > 0 || p.looksLikeRightEdit(admins)
	}
	// An unchanged address counts only if an admin has used it, since it may be an earlier mistake.
	return slices.ContainsFunc(keepers, func(u model.Admin) bool { return slices.ContainsFunc(known, u.Reach.Admits) })
}

// looksLikeRightEdit guesses whether an address change is safe when there is no login history and no admin kept all
// previous addresses.
func (p baseline) looksLikeRightEdit(admins []model.Admin) bool {
	areAllNew := !slices.ContainsFunc(admins, func(u model.Admin) bool { return p.wasAdmin(u.Name) }) // as in a first run
	return areAllNew || slices.ContainsFunc(admins, p.keepsOneSource)
}

// matchLoginHistory reports whether any admin is still allowed from an address in their own login history. If not, it returns the
// past addresses of the admins who were not removed.
func (g *guesser) matchLoginHistory(ctx context.Context, admins []model.Admin) (known []string, isAdmitted bool) {
	root := slices.IndexFunc(admins, func(u model.Admin) bool { return u.Name == "root" })
	for _, u := range slices.Concat(admins[root+1:], admins[:root+1]) { // root comes last
		own := known
		if u.Name != "root" || len(known) == 0 { // if other admins exist, root's logins may be a backup job's
			own = u.Reach.ListClients(ctx)
		}
		if slices.ContainsFunc(own, u.Reach.Admits) {
			return nil, true
		}
		if !g.isRemovedUser(u.Name) {
			known = append(known, own...)
		}
	}
	return known, false
}

// keepsOneSource reports whether an admin kept a previous address and gained none, as when a removed user's address is
// dropped. A new address may be a typo.
func (p baseline) keepsOneSource(u model.Admin) bool {
	former := p.listSources(u.Name)
	isRefused := func(source string) bool { return strings.HasPrefix(source, "!") }
	isNew := func(source string) bool { return !slices.Contains(former, source) }
	admitted := slices.DeleteFunc(u.Reach.ListSources(), isRefused)
	return len(admitted) > 0 && !slices.ContainsFunc(admitted, isNew)
}

// keepsSources reports whether an admin is still allowed from all previous addresses. A new admin needs all addresses of
// one previous admin.
func (p baseline) keepsSources(u model.Admin) bool {
	keeps := func(name string) bool { return u.Reach.Keeps(p.listSources(name)) }
	if p.wasAdmin(u.Name) {
		return keeps(u.Name)
	}
	return slices.ContainsFunc(p.listAdmins(), keeps)
}
