package schedule

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// leaver is a user account that is no longer declared, with the step that expires it.
type leaver struct {
	account *prune.Leftover
	closing model.Spec
}

// listLeavers returns the user accounts to expire: those that this pass removes, and those kept only because of their home
// directory or a failed fact.
func (s *Schedule) listLeavers() (list []leaver) {
	records := s.Records
	if records.Options.Prune && isOfFact(records.Options.Veto) {
		opts := s.Input.Review // review again without the veto
		opts.Creations, _ = s.splitCreations()
		records = prune.Review(opts)
	}
	for _, l := range records.Leftovers {
		if closing := records.MakeClosing(l); closing != nil {
			list = append(list, leaver{l, closing})
		}
	}
	return list
}

// access matches the Object.String of objects that belong to sudo, sshd or PAM.
var access = model.Pattern(`^(/etc/(sudoers|ssh/|pam\.d/)|unit sshd?([.@]|$)|package (sudo|openssh))|/\.ssh(/|$)`)

// IsOfLogins reports whether an object belongs to sudo, sshd or PAM.
func IsOfLogins(o model.Object) bool { return access().MatchString(o.String()) }

// wayIn matches the Object.String of ssh and sudo units and packages. Without the `access` key, no health check notices
// when a resource removes them.
var wayIn = model.Pattern(`^(unit (sshd?|dropbear)[.@]|package (ssh$|sudo|openssh|dropbear))`)

// IsWayIn reports whether the removal of an object could lock the admins out.
func IsWayIn(o model.Object) bool { return wayIn().MatchString(o.String()) }

// DelaysClosing reports whether a failure of declared resource n prevents a removed user's account from being expired. That
// user may then be the only one who can log in and fix the failure.
func (s *Schedule) DelaysClosing(n int) bool {
	r := &s.Manifest.Resources[n]
	if r.Type == model.ObjectUser || r.Type == model.ObjectGroup {
		return true
	}
	return slices.ContainsFunc(r.Objects, func(c model.Claim) bool {
		return c.Role != model.RoleNeeds && IsOfLogins(c.Object)
	})
}
