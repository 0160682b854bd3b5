package guessed

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
)

// After a lock-out of all admins, one of them returns. Any other may be a leaver. The candidates are, in turn:
//
//  1. the admin with an open account from whom the run has taken the least (NameLost and chooseLogin);
//  2. if the run has closed all accounts, the one that looks most like a mistake (NameLost);
//  3. if the undo has left no admin, the next one, and at last a leaver (FindFallback).

// NameLost leaves out an account that the run has closed, which may be that of a leaver.
func (*guesser) NameLost(order *undo.Order, answers []verdict.Answer, isAccountChanged func(string) bool) (isLastResort bool) {
	at := slices.IndexFunc(answers, func(a verdict.Answer) bool { return a.ID == model.CheckAdmin })
	if at < 0 {
		return false
	}
	admins := answers[at].Admins
	lost := admins.Lost
	if order.IsLockOut() {
		lost = admins.Missed
	}
	for _, u := range lost {
		if !u.IsClosed || !isAccountChanged(u.Name) {
			order.Lost = append(order.Lost, u.Name)
		}
		if admins.HasSuccessor {
			order.Replaced = append(order.Replaced, u.Name)
		}
	}
	if !order.IsLockOut() || order.Login != "" || order.Lost != nil {
		return false
	}
	order.Login = findMistaken(lost).Name
	return true
}

// chooseLogin returns the one of some lost admins from whom the run has taken the least, or "".
func chooseLogin(lost []string, edits []edit) string {
	if len(lost) == 0 {
		return ""
	}
	return slices.MinFunc(lost, func(a, b string) int { return countLosses(a, edits) - countLosses(b, edits) })
}

// countLosses returns in how many objects the run has changed the account of a user, or has taken a rule with its name.
func countLosses(user string, edits []edit) (count int) {
	namesUser := func(g model.Grant) bool {
		return strings.HasPrefix(g.Rule, user+" ") || strings.HasPrefix(g.Rule, user+"@")
	}
	for _, e := range edits {
		changesAccount := e.change.Subject.Account == user && e.change.IsChanged
		if changesAccount || slices.ContainsFunc(e.taken, namesUser) {
			count++
		}
	}
	return count
}

// FindFallback tries another remaining admin only while the last choice is still closed. After these comes one
// leaver whose account is open.
func (*guesser) FindFallback(worse []verdict.Answer, tried []string) string {
	at := slices.IndexFunc(worse, func(a verdict.Answer) bool { return a.ID == model.CheckAdmin && a.Account == "" })
	if at < 0 {
		return ""
	}
	admins := worse[at].Admins
	closed := filter(admins.Missed, func(u model.Admin) bool { return u.IsClosed })
	others := filter(admins.Missed, func(u model.Admin) bool { return !slices.Contains(tried, u.Name) })
	if hasName(closed, tried[len(tried)-1]) && len(others) > 0 {
		return findMistaken(others).Name
	}
	leavers := filter(admins.Lost, func(u model.Admin) bool { return !u.IsClosed && !hasName(admins.Missed, u.Name) })
	if len(leavers) == 0 || slices.Contains(tried, leavers[0].Name) {
		return ""
	}
	return leavers[0].Name
}
