package undo

import (
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// regrant is how the grants of a file have changed. To add a denial takes access, and to drop one gives it.
type regrant struct{ taken, given []model.Grant }

// judgeAccess decides whose access an automatic undo returns, and whose it leaves.
func (c *choice) judgeAccess(ctx context.Context) {
	if !c.IsAutomatic {
		return
	}
	changes, gained := c.compareGrants(ctx)
	if c.Login == "" && c.IsLockOut() {
		c.Login = c.chooseLogin(changes)
	}
	c.leavers = c.findLeavers(changes, gained)
}

// findLeavers returns for the items in which only users have changed who the leavers are. Such an item cannot have
// closed another login. Whoever has gained a grant is no leaver: the undo takes that one away, as after a rename.
func (c *choice) findLeavers(changes map[*item]regrant, gained map[model.Grant]bool) map[*item]string {
	leavers := map[*item]string{}
	for it, change := range changes {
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
	replaced := c.findReplaced(changes, leavers)
	for n, it := range c.items {
		mayHavePort := c.IsOfPort() && model.FindGrantor(it.Name) == "sshd"
		if replaced != "" && slices.ContainsFunc(changes[it].given, admits) && !c.feedsWorse(n) && !mayHavePort {
			leavers[it] = "those who may have replaced " + replaced
		}
	}
	return leavers
}

// feedsWorse reports whether a service that has become worse subscribes to an item, which may then be the mistake.
func (c *choice) feedsWorse(n int) bool {
	return slices.ContainsFunc(c.listSubscribers(n), func(id string) bool { return slices.Contains(c.Worse, id) })
}

// findReplaced returns an account from which the run has taken access, which the undo does not return, or "".
// A rule that the run has added may then be the only way in, as after a rename of the admins' group. That does not
// count after a lock-out, or when the former rules let an admin back in from whom the run has taken nothing else.
func (c *choice) findReplaced(changes map[*item]regrant, leavers map[*item]string) string {
	if c.Login != "" || slices.ContainsFunc(c.Lost, func(admin string) bool { return c.countLosses(admin, changes) == 0 }) {
		return ""
	}
	for n, it := range c.items {
		revokes := it.Account != "" && (it.Revokes || slices.Contains(c.Replaced, it.Account))
		if revokes && c.isChanged(n) {
			return it.Account
		}
		for _, g := range changes[it].taken {
			if leavers[it] != "" && slices.Contains(c.Replaced, g.User) {
				return g.User
			}
		}
	}
	return ""
}

// HasChangedAccount reports whether the run has changed the account or the keys of a user.
func (r *Record) HasChangedAccount(user string) bool {
	return slices.ContainsFunc(r.items, func(it *item) bool { return it.Account == user && !it.isUnchanged() })
}

func (c *choice) isChanged(n int) bool { return !c.items[n].isUnchanged() && len(c.owners[n]) > 0 }

// chooseLogin returns the lost admin from whom the run has taken the least. The others may be leavers.
func (c *choice) chooseLogin(changes map[*item]regrant) string {
	if len(c.Lost) == 0 {
		return ""
	}
	return slices.MinFunc(c.Lost, func(a, b string) int { return c.countLosses(a, changes) - c.countLosses(b, changes) })
}

// countLosses returns in how many objects the run has changed the account of a user, or has taken a rule with its name.
func (c *choice) countLosses(user string, changes map[*item]regrant) (count int) {
	names := func(g model.Grant) bool {
		return strings.HasPrefix(g.Rule, user+" ") || strings.HasPrefix(g.Rule, user+"@")
	}
	for n, it := range c.items {
		if it.Account == user && c.isChanged(n) || slices.ContainsFunc(changes[it].taken, names) {
			count++
		}
	}
	return count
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
