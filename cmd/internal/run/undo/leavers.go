package undo

import (
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// findLeavers returns for the items that have only lost grants of leavers who these are. Such an item cannot have
// closed another login. Whoever has gained a grant is no leaver: the undo takes that one away, as after a rename.
func (c *choice) findLeavers(ctx context.Context) map[*item]string {
	if !c.IsAutomatic || !slices.ContainsFunc(c.items, func(it *item) bool { return it.Former.Grants != nil }) {
		return nil
	}
	dropped, gained := c.compareGrants(ctx)
	leavers := map[*item]string{}
	for it, grants := range dropped {
		var users []string
		for _, g := range grants {
			if g.IsPersonal() && g.User != c.Login && !gained[model.Grant{Program: g.Program, User: g.User}] && !gained[model.Grant{Program: g.Program, User: model.Anyone}] {
				users = append(users, g.User)
			}
		}
		if len(users) == len(grants) {
			leavers[it] = strings.Join(slices.Compact(slices.Sorted(slices.Values(users))), ", ")
		}
	}
	return leavers
}

// compareGrants returns the lost grants of the items that have gained none, and who has gained one.
func (c *choice) compareGrants(ctx context.Context) (dropped map[*item][]model.Grant, gained map[model.Grant]bool) {
	dropped, gained = map[*item][]model.Grant{}, map[model.Grant]bool{}
	for _, it := range c.items {
		reverser, isKnown := c.reversers[it.Reverser]
		if it.Kind != model.ObjectPath || !isKnown {
			continue
		}
		now, err := reverser.Describe(ctx, it.Subject, "")
		if err != nil || now.Lasting != "" {
			continue
		}
		rest := now.Grants
		for _, g := range it.Former.Grants {
			if len(rest) > 0 && rest[0] == g {
				rest = rest[1:]
			} else {
				dropped[it] = append(dropped[it], g)
			}
		}
		for _, g := range rest {
			gained[model.Grant{Program: g.Program, User: g.User}] = true
			delete(dropped, it)
		}
	}
	return dropped, gained
}
