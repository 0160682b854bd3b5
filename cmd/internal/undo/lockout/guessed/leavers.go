package guessed

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// Rolling back a broken site must not give a removed user root again. So an automatic rollback keeps the new version of a
// sudo or sshd file if:
//  1. only user names changed in it (listLeavers), or
//  2. it has a new rule that may be the only way to log in, because someone else's access stays revoked (findReplaced).

// edit lists the access rules that a change revoked and granted. Adding a deny rule counts as revoking, and removing one as
// granting.
type edit struct {
	change       undo.Change
	taken, given []model.Grant
}

// Leavers describes whose access an automatic rollback restores, and whose it leaves unchanged.
type Leavers struct {
	// Login is the admin whose access is restored after a lockout.
	Login string
	// Kept maps the index of each change that is not rolled back to the users whose access it affects.
	Kept map[int]string
}

// FindLeavers finds the sudo and sshd changes that an automatic rollback must keep. After a lockout it also picks the admin
// to restore, unless order names one.
func FindLeavers(order undo.Order, changes []undo.Change) Leavers {
	edits := make([]edit, len(changes))
	for n, change := range changes {
		edits[n] = compareGrants(change)
	}
	if order.Login == "" && order.IsLockOut() {
		order.Login = chooseLogin(order.Lost, edits)
	}
	kept, gained := map[int]string{}, listGainers(edits)
	for n, e := range edits {
		if users := e.listLeavers(order.Login, gained); len(users) > 0 {
			kept[n] = strings.Join(users, ", ")
		}
	}
	replaced := findReplaced(order, edits, kept)
	for n, e := range edits {
		if replaced != "" && e.mayBeOnlyWayIn(order) {
			kept[n] = "those who may have replaced " + replaced
		}
	}
	return Leavers{Login: order.Login, Kept: kept}
}

// compareGrants diffs the access rules before and after a change. A moved rule counts as both revoked and granted.
func compareGrants(change undo.Change) edit {
	e, rest := edit{change: change}, change.Former
	for _, g := range change.Present {
		if n := slices.Index(rest, g); n >= 0 {
			e.add(false, rest[:n]...)
			rest = rest[n+1:]
		} else {
			e.add(true, g)
		}
	}
	e.add(false, rest...)
	return e
}

func (e *edit) add(isNew bool, grants ...model.Grant) {
	for _, g := range grants {
		if isNew == g.Denies {
			e.taken = append(e.taken, g)
		} else {
			e.given = append(e.given, g)
		}
	}
}

// gainer is a user who was granted a new sudo or sshd rule.
type gainer struct{ program, user string }

func listGainers(edits []edit) map[gainer]bool {
	gained := map[gainer]bool{}
	for _, e := range edits {
		for _, g := range e.given {
			gained[gainer{g.Program, g.User}] = true
		}
	}
	return gained
}

// listLeavers returns the users who lost a rule, provided that only user names changed in the file. Such an edit cannot
// have broken another login. login is the locked-out account.
func (e *edit) listLeavers(login string, gained map[gainer]bool) (users []string) {
	for _, g := range e.taken {
		// A user who also gained a rule, as when a file is renamed, was not removed. The rollback revokes the new rule, so
		// it must restore the old one.
		hasGained := gained[gainer{g.Program, g.User}] || gained[gainer{g.Program, model.Anyone}]
		if !g.IsPersonal() || g.User == login || hasGained {
			return nil
		}
		users = append(users, g.User)
	}
	for _, g := range e.given {
		if !e.extendsExistingRule(g, login) {
			return nil
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(users)))
}

// extendsExistingRule reports whether g merely extends an existing rule to another user. A new rule may have caused the lockout, and
// so may a new user who replaces root's login.
func (e *edit) extendsExistingRule(g model.Grant, login string) bool {
	if !g.IsPersonal() || g.User == login || login == "root" {
		return false
	}
	_, rule, _ := strings.Cut(g.Rule, " ")
	return slices.ContainsFunc(e.change.Former, func(f model.Grant) bool { return strings.HasSuffix(f.Rule, " "+rule) })
}

// findReplaced returns an account whose access the run revoked and the rollback does not restore, or "". A newly added rule
// may then be the only way to log in, as after renaming the admin group.
func findReplaced(order undo.Order, edits []edit, kept map[int]string) string {
	// The old rules are enough if they readmit the locked-out admin, or an admin who lost nothing else.
	isUntouched := func(admin string) bool { return countLosses(admin, edits) == 0 }
	if order.Login != "" || slices.ContainsFunc(order.Lost, isUntouched) {
		return ""
	}
	for n, e := range edits {
		s := e.change.Subject
		revokes := s.Revokes || slices.Contains(order.Replaced, s.Account)
		if s.Account != "" && revokes && e.change.IsChanged {
			return s.Account
		}
		for _, g := range e.taken {
			if kept[n] != "" && slices.Contains(order.Replaced, g.User) {
				return g.User
			}
		}
	}
	return ""
}

// mayBeOnlyWayIn reports whether a file has a new rule that admits someone, and is unlikely to have caused the failure.
func (e *edit) mayBeOnlyWayIn(order undo.Order) bool {
	mayHaveWrongPort := order.HasUnreachablePort() && model.FindGrantor(e.change.Subject.Name) == "sshd"
	if e.change.RefreshesRegressed || mayHaveWrongPort {
		return false
	}
	return slices.ContainsFunc(e.given, admits)
}

// ChangesAdmission reports whether change adds or removes a rule of sshd that allows or denies users or groups.
func ChangesAdmission(change undo.Change) bool {
	e := compareGrants(change)
	return slices.ContainsFunc(slices.Concat(e.taken, e.given), func(g model.Grant) bool {
		return g.Denies || admits(g) || groupDenyingRule().MatchString(g.Rule)
	})
}

var groupDenyingRule = model.Pattern(`(?i)^ DenyGroups\b`)

var admittingRule = model.Pattern(`(?i)^\S* Allow(Users|Groups)\b`)

// admits reports whether g is a rule that admits a user, as opposed to a setting.
func admits(g model.Grant) bool {
	if g.Program == "sudo" {
		return !strings.HasPrefix(g.Rule, " ")
	}
	return admittingRule().MatchString(g.Rule)
}
