package undo

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// regrant is how the grants of a file have changed. To add a denial takes access, and to drop one gives it.
type regrant struct{ taken, given []model.Grant }

// findLeavers returns for the items in which only users have changed who the leavers are. Such an item cannot have
// closed another login. Whoever has gained a grant is no leaver: the undo takes that one away, as after a rename.
func (c *choice) findLeavers(ctx context.Context) map[*item]string {
	if !c.IsAutomatic {
		return nil
	}
	changes, gained := c.compareGrants(ctx)
	leavers, replaced := map[*item]string{}, c.findReplaced()
	for it, change := range changes {
		if replaced != "" && slices.ContainsFunc(change.given, admits) {
			leavers[it] = "those who may have replaced " + replaced
			continue
		}
		var users []string
		for _, g := range change.taken {
			if g.IsPersonal() && g.User != c.Login && !gained[model.Grant{Program: g.Program, User: g.User}] && !gained[model.Grant{Program: g.Program, User: model.Anyone}] {
				users = append(users, g.User)
			}
		}
		if len(users) == len(change.taken) && !slices.ContainsFunc(change.given, func(g model.Grant) bool { return !c.isJoiner(g, it) }) {
			leavers[it] = strings.Join(slices.Compact(slices.Sorted(slices.Values(users))), ", ")
		}
	}
	return leavers
}

// findReplaced returns an account from which the run has taken access, which the undo does not return, or "".
// A rule that the run has added may then be the only way in, as after a rename of the admins' group.
// That does not count when the login or sshd itself has failed.
func (c *choice) findReplaced() string {
	if c.Login != "" || slices.ContainsFunc(c.Worse, func(id string) bool { return strings.HasPrefix(id, "service#ssh") }) {
		return ""
	}
	for n, it := range c.items {
		revokes := it.Revokes && it.Account != "" || it.Kind == model.ObjectGroup && !it.Former.IsAbsent // a group returns without members
		if revokes && !it.isUnchanged() && len(c.owners[n]) > 0 {
			return cmp.Or(it.Account, it.Name)
		}
	}
	return ""
}

var admittingRule = model.Pattern(`(?i)^\S* Allow(Users|Groups)\b`)

// admits reports whether a grant lets someone in, and is no mere setting.
func admits(g model.Grant) bool {
	if g.Program == "sudo" {
		return !strings.HasPrefix(g.Rule, " ")
	}
	return admittingRule().MatchString(g.Rule)
}

// isJoiner reports whether a grant gives another user a rule that the file had before. A new rule may be the
// mistake, and so may a new name when root has lost its login to a next one.
func (c *choice) isJoiner(g model.Grant, it *item) bool {
	_, rest, _ := strings.Cut(g.Rule, " ")
	return g.IsPersonal() && g.User != c.Login && c.Login != "root" && slices.ContainsFunc(it.Former.Grants, func(f model.Grant) bool { return strings.HasSuffix(f.Rule, " "+rest) })
}

// compareGrants returns the changes of the items, and who has gained a grant. A rule that has moved is taken and given.
func (c *choice) compareGrants(ctx context.Context) (changes map[*item]regrant, gained map[model.Grant]bool) {
	changes, gained = map[*item]regrant{}, map[model.Grant]bool{}
	for _, it := range c.items {
		reverser, isKnown := c.reversers[it.Reverser]
		if it.Kind != model.ObjectPath || !isKnown || model.FindGrantor(it.Name) == "" {
			continue
		}
		now, err := reverser.Describe(ctx, it.Subject, "")
		if err != nil || now.Lasting != "" {
			continue
		}
		var change regrant
		rest := it.Former.Grants
		for _, g := range now.Grants {
			if n := slices.Index(rest, g); n >= 0 {
				change.add(false, rest[:n]...)
				rest = rest[n+1:]
			} else {
				change.add(true, g)
			}
		}
		change.add(false, rest...)
		changes[it] = change
		for _, g := range change.given {
			gained[model.Grant{Program: g.Program, User: g.User}] = true
		}
	}
	return changes, gained
}

func (r *regrant) add(isNew bool, grants ...model.Grant) {
	for _, g := range grants {
		if isNew == g.Denies {
			r.taken = append(r.taken, g)
		} else {
			r.given = append(r.given, g)
		}
	}
}
