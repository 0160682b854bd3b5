package run

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/cmd/internal/run/verdict"
	"github.com/settle-cm/settle/model"
)

// addAdmins tells an order which admins have lost their access. A closed account may be that of a leaver,
// so it returns only when there is no other way in.
func (s *supervisor) addAdmins(order *undo.Order, answers []verdict.Answer) {
	at := slices.IndexFunc(answers, func(a verdict.Answer) bool { return a.ID == model.CheckAdmin })
	if at < 0 {
		return
	}
	admins := answers[at].Admins
	if order.IsLockOut() {
		admins.Lost = admins.Missed
	}
	for _, lost := range admins.Lost {
		if !lost.IsClosed || !s.recorder.Record().HasChangedAccount(lost.Name) {
			order.Lost = append(order.Lost, lost.Name)
		}
		if admins.HasSuccessor {
			order.Replaced = append(order.Replaced, lost.Name)
		}
	}
	if order.Lost == nil && order.Login == "" && order.IsLockOut() {
		order.Login = verdict.FindMistaken(admins.Lost).Name
		warnOfLoss(s.l, s.show, "no other admin is meant to stay, so the undo gives "+order.Login+" access again", "let another admin in first, or apply with --again --undo manual")
	}
}

// findFallback returns whom to let in after an undo that has left no admin, or "". Another remaining admin is tried only while
// the last choice is still closed. After these comes one leaver whose account is open.
func (s *supervisor) findFallback(answers []verdict.Answer, tried []string) string {
	at := slices.IndexFunc(answers, func(a verdict.Answer) bool { return a.ID == model.CheckAdmin && a.Account == "" && s.judge.IsWorse(a) })
	if at < 0 {
		return ""
	}
	admins := answers[at].Admins
	isStillClosed := slices.ContainsFunc(admins.Missed, func(u model.Admin) bool { return u.Name == tried[len(tried)-1] && u.IsClosed })
	others := slices.DeleteFunc(slices.Clone(admins.Missed), func(u model.Admin) bool { return slices.Contains(tried, u.Name) })
	if isStillClosed && len(others) > 0 {
		return verdict.FindMistaken(others).Name
	}
	leaver := slices.IndexFunc(admins.Lost, func(lost model.Admin) bool {
		return !lost.IsClosed && !slices.ContainsFunc(admins.Missed, func(u model.Admin) bool { return u.Name == lost.Name })
	})
	if leaver < 0 || slices.Contains(tried, admins.Lost[leaver].Name) {
		return ""
	}
	return admins.Lost[leaver].Name
}
