package guessed

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
)

// A broken site must not give a leaver root again. So an automatic undo leaves a file of sudo or sshd:
//
//  1. if only users have changed in it (listLeavers);
//  2. if it has a new rule that may be the only way in, because someone's access stays revoked (findReplaced).

// edit is how the grants of an object have changed. To add a denial takes access, and to drop one gives it.
type edit struct {
	change       undo.Change
	taken, given []model.Grant
}

// Leavers says whose access an automatic undo returns, and whose it leaves.
type Leavers struct {
	// Login is the admin whose access returns after a lock-out.
	Login string
	// Kept has the changes that stay, by their index. The value names the users whose access would change.
	Kept map[int]string
}

// FindLeavers also chooses the admin who returns after a lock-out, if the order names none.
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

// compareGrants counts a rule that has moved as taken and given.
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

// gainer is a user who has got a rule of a program.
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

// listLeavers returns the users who have lost a rule, if only users have changed in the file. Such a file cannot
// have closed another login. login is the account that is locked out.
func (e *edit) listLeavers(login string, gained map[gainer]bool) (users []string) {
	for _, g := range e.taken {
		// Whoever has gained a rule is no leaver: the undo takes that one away, as after a rename.
		hasGained := gained[gainer{g.Program, g.User}] || gained[gainer{g.Program, model.Anyone}]
		if !g.IsPersonal() || g.User == login || hasGained {
			return nil
		}
		users = append(users, g.User)
	}
	for _, g := range e.given {
		if !e.isOfJoiner(g, login) {
			return nil
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(users)))
}

// isOfJoiner reports whether a grant gives another user a rule that the file had before. A new rule may be the
// mistake, and so may a new name when root has lost its login to a next one.
func (e *edit) isOfJoiner(g model.Grant, login string) bool {
	if !g.IsPersonal() || g.User == login || login == "root" {
		return false
	}
	_, rule, _ := strings.Cut(g.Rule, " ")
	return slices.ContainsFunc(e.change.Former, func(f model.Grant) bool { return strings.HasSuffix(f.Rule, " "+rule) })
}

// findReplaced returns an account from which the run has taken access, which the undo does not return, or "".
// A rule that the run has added may then be the only way in, as after a rename of the admins' group.
func findReplaced(order undo.Order, edits []edit, kept map[int]string) string {
	// The former rules let the locked out admin back in, or one from whom the run has taken nothing else.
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

// mayBeOnlyWayIn reports whether a file has a new rule that lets someone in, and is not the likely mistake of the run.
func (e *edit) mayBeOnlyWayIn(order undo.Order) bool {
	mayHaveWrongPort := order.IsOfPort() && model.FindGrantor(e.change.Subject.Name) == "sshd"
	if e.change.FeedsWorse || mayHaveWrongPort {
		return false
	}
	return slices.ContainsFunc(e.given, admits)
}

var admittingRule = model.Pattern(`(?i)^\S* Allow(Users|Groups)\b`)

// admits reports whether a grant lets someone in, and is no mere setting.
func admits(g model.Grant) bool {
	if g.Program == "sudo" {
		return !strings.HasPrefix(g.Rule, " ")
	}
	return admittingRule().MatchString(g.Rule)
}
