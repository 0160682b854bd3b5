package guessed

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
)

// When all admins are locked out, the rollback restores only one, because the others may have been removed on purpose. The
// candidates are, in order:
//  1. the admin with a usable account who lost the least (RecordLostAdmins and chooseLogin);
//  2. if the run disabled all accounts, the one most likely disabled by mistake (RecordLostAdmins);
//  3. if that does not help, the next admin, and finally a removed user (FindFallback).

// RecordLostAdmins implements Guesses. Order.Lost omits accounts that the run disabled, since that may be intentional.
func (*guesser) RecordLostAdmins(order *undo.Order, answers []verdict.Answer, isAccountChanged func(string) bool) (isLastResort bool) {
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
	order.Login = findLikelyMistake(lost).Name
	return true
}

// chooseLogin returns the locked-out admin who lost the least access, or "".
func chooseLogin(lost []string, edits []edit) string {
	if len(lost) == 0 {
		return ""
	}
	return slices.MinFunc(lost, func(a, b string) int { return countLosses(a, edits) - countLosses(b, edits) })
}

// countLosses counts the edits that changed the user's account or revoked a rule naming the user.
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

// FindFallback implements Guesses. It tries another declared admin only if the last choice is still disabled, and then one
// removed user whose account still works.
func (*guesser) FindFallback(worse []verdict.Answer, tried []string) string {
	at := slices.IndexFunc(worse, func(a verdict.Answer) bool { return a.ID == model.CheckAdmin && a.Account == "" })
	if at < 0 {
		return ""
	}
	admins := worse[at].Admins
	closed := filter(admins.Missed, func(u model.Admin) bool { return u.IsClosed })
	others := filter(admins.Missed, func(u model.Admin) bool { return !slices.Contains(tried, u.Name) })
	if hasName(closed, tried[len(tried)-1]) && len(others) > 0 {
		return findLikelyMistake(others).Name
	}
	leavers := filter(admins.Lost, func(u model.Admin) bool { return !u.IsClosed && !hasName(admins.Missed, u.Name) })
	if len(leavers) == 0 || slices.Contains(tried, leavers[0].Name) {
		return ""
	}
	return leavers[0].Name
}
