package prune

import (
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// IsAccess reports whether a record is of a membership or of the keys that settle has given to an account.
func IsAccess(c *model.Creation) bool {
	return c.Kind == model.ObjectMembership || c.Kind == model.ObjectKeys
}

// isUnprunedAccess reports whether a leftover is access in an edition that only names it.
func (p *Records) isUnprunedAccess(l *Leftover) bool {
	return IsAccess(l.Creation) && !model.PrunesAccess.In(p.Options.Whole.Edition)
}

// reviewAccess notes the memberships and keys that go with their account. Without a removal of their own they need
// no word, and are no leftovers.
func (p *Records) reviewAccess() {
	goes := map[string]bool{}
	for _, l := range p.Leftovers {
		if l.Kind == model.ObjectUser && !l.Stay.IsSet() {
			goes[l.ID] = true
		}
	}
	for _, l := range p.Leftovers {
		l.GoesWithAccount = IsAccess(l.Creation) && goes[l.ID]
		if p.isUnprunedAccess(l) {
			l.HasMoved = p.declared()[l.ID] != nil
		}
	}
	p.Leftovers = slices.DeleteFunc(p.Leftovers, func(l *Leftover) bool {
		return l.GoesWithAccount && (!p.Options.Prune || l.Stay.IsSet())
	})
}

// isNeededOnlyForHome reports whether a needed object is an account, and all that needs it is a path in its home.
// For an account with own, a declared file counts wherever it is. findUser has listed the claims.
func (p *Records) isNeededOnlyForHome(l *Leftover) bool {
	if l.Kind != model.ObjectUser {
		return false
	}
	isInHome := func(c model.Claim) bool {
		if l.Own && c.Part == model.PartAttributes {
			return true
		}
		return c.Kind == model.ObjectPath && c.Role != model.RoleNeeds && disk.IsWithin(c.Name, "/home/"+l.Name)
	}
	for _, user := range p.all.byObject[l.Object] {
		if user.resource == nil || !slices.ContainsFunc(user.resource.Objects, isInHome) {
			return false
		}
	}
	return true
}

// MakeClosing returns the step that ends the logins of an account that pruning removes or keeps for its home, or nil.
func (p *Records) MakeClosing(l *Leftover) model.Spec {
	if !p.Options.Prune || !model.ExpiresLeavers.In(p.Options.Whole.Edition) {
		return nil
	}
	if l.Kind != model.ObjectUser {
		return nil
	}
	if l.Stay.IsSet() && l.Stay.Why != NeededForHome {
		return nil
	}
	typ := p.findType(l.ID)
	if typ == nil || typ.Close == nil {
		return nil
	}
	return typ.Close(leftoverOf(l.Creation))
}
