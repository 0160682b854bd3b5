package schedule

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
)

// leaver is an account that has left the manifest, with the step that ends its logins.
type leaver struct {
	account *prune.Leftover
	closing model.Spec
}

// listLeavers returns the accounts that this pass removes, or that only their home or a fact without a value keeps.
func (s *Schedule) listLeavers() (list []leaver) {
	records := s.Records
	if records.Options.Prune && isOfFact(records.Options.Veto) {
		opts := s.Input.Review // without the veto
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

// access matches the objects of sudo and sshd, as Object.String has them.
var access = model.Pattern(`^(/etc/(sudoers|ssh/|pam\.d/)|unit sshd?([.@]|$)|package (sudo|openssh))|/\.ssh(/|$)`)

// IsOfLogins reports whether an object belongs to sudo, sshd or PAM.
func IsOfLogins(o model.Object) bool { return access().MatchString(o.String()) }

// wayIn matches the objects whose declared removal no check sees without the key access, as Object.String has them.
var wayIn = model.Pattern(`^(unit (sshd?|dropbear)[.@]|package (ssh$|sudo|openssh|dropbear))`)

// IsWayIn reports whether the removal of an object could lock the admins out.
func IsWayIn(o model.Object) bool { return wayIn().MatchString(o.String()) }

// DelaysClosing reports whether the declared resource n keeps a leaver's account open when it fails: the
// leaver may then be the only one who can log in and repair it.
func (s *Schedule) DelaysClosing(n int) bool {
	r := &s.Manifest.Resources[n]
	if r.Type == model.ObjectUser || r.Type == model.ObjectGroup {
		return true
	}
	return slices.ContainsFunc(r.Objects, func(c model.Claim) bool {
		return c.Role != model.RoleNeeds && IsOfLogins(c.Object)
	})
}
