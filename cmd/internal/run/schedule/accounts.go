package schedule

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// removedUser is a user account that is no longer declared, with the step that expires it.
type removedUser struct {
	account *prune.Leftover
	closing model.Spec
}

// listRemovedUsers returns the orphaned accounts to close. A failed fact prevents removals, but not the expiry of a user.
func (s *Schedule) listRemovedUsers() (list []removedUser) {
	records := s.Records
	if isFactVeto(records.Options.Veto) {
		opts := s.Input.Review // review again without the veto
		opts.Creations, _ = s.splitCreations()
		records = prune.Review(opts)
	}
	for _, l := range records.Leftovers {
		if records != s.Records && l.Kind != model.ObjectUser {
			continue
		}
		if closing := records.MakeLoginExpiry(l); closing != nil {
			list = append(list, removedUser{l, closing})
		}
	}
	return list
}

// ClosingOf returns the node that closes the orphaned account o, or nil.
func (s *Schedule) ClosingOf(o model.Object) *Removal { return s.closingOf[o] }

// access matches the Object.String of objects that belong to sudo, sshd or PAM.
var access = model.Pattern(`^(/etc/(sudoers|ssh/|pam\.d/)|unit sshd?([.@]|$)|package (sudo|openssh))|/\.ssh(/|$)`)

// IsLoginRelated reports whether an object belongs to sudo, sshd or PAM.
func IsLoginRelated(o model.Object) bool { return access().MatchString(o.String()) }

// loginObjects matches the Object.String of ssh and sudo units and packages. Without the `access` key, no health check notices
// when a resource removes them.
var loginObjects = model.Pattern(`^(unit (sshd?|dropbear)[.@]|package (ssh$|sudo|openssh|dropbear))`)

// MayLockOutIfRemoved reports whether the removal of an object could lock the admins out.
func MayLockOutIfRemoved(o model.Object) bool { return loginObjects().MatchString(o.String()) }

// AffectsLogins reports whether a failure of declared resource n prevents a removed user's account from being expired. That
// user may then be the only one who can log in and fix the failure.
func (s *Schedule) AffectsLogins(n int) bool {
	r := &s.Manifest.Resources[n]
	if r.Type == model.ObjectUser || r.Type == model.ObjectGroup {
		return true
	}
	return slices.ContainsFunc(r.Objects.Claims, func(c model.Claim) bool {
		return c.Relation != model.ClaimNeeds && IsLoginRelated(c.Object)
	})
}
