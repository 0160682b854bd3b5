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

// reviewAccess notes the memberships that go with their account. Without a removal of their own they need no
// word. Before edition 3 the others are only named.
func (p *Records) reviewAccess() {
	goes := map[string]bool{}
	for _, l := range p.Leftovers {
		goes[l.ID] = goes[l.ID] || l.Kind == model.ObjectUser && !l.Stay.IsSet()
		if IsAccess(l.Creation) && !model.PrunesAccess.In(p.Options.Whole.Edition) {
			l.Stay = Stay{Why: EarlyEdition, Text: "only edition 3 prunes that"}
			l.HasMoved = p.declared()[l.ID] != nil
		}
	}
	for _, l := range p.Leftovers {
		l.GoesWithAccount = IsAccess(l.Creation) && goes[l.ID]
	}
	p.Leftovers = slices.DeleteFunc(p.Leftovers, func(l *Leftover) bool { return l.GoesWithAccount && (!p.Options.Prune || l.Stay.IsSet()) })
}

// staysForHome reports whether a needed object is an account, and all that needs it is a path in its home. findUser has listed the claims.
func (p *Records) staysForHome(l *Leftover) bool {
	isInHome := func(c model.Claim) bool {
		return c.Kind == model.ObjectPath && c.Role != model.RoleNeeds && disk.IsWithin(c.Name, "/home/"+l.Name)
	}
	isOtherUse := func(h holder) bool { return h.resource == nil || !slices.ContainsFunc(h.resource.Objects, isInHome) }
	return l.Kind == model.ObjectUser && !slices.ContainsFunc(p.all.byObject[l.Object], isOtherUse)
}

// MakeClosing returns the step that ends the logins of an account that pruning removes or keeps for its home, or nil.
func (p *Records) MakeClosing(l *Leftover) model.Spec {
	if !model.ExpiresLeavers.In(p.Options.Whole.Edition) || !p.Options.Prune || l.Kind != model.ObjectUser || l.Stay.IsSet() && l.Stay.Why != NeededForHome {
		return nil
	}
	typ := p.findType(l.ID)
	if typ == nil || typ.Close == nil {
		return nil
	}
	return typ.Close(leftoverOf(l.Creation))
}
