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
		unlocked := slices.IndexFunc(admins.Lost, func(u model.Admin) bool { return !u.IsExpired }) // a lock is seldom a slip
		order.Login = admins.Lost[max(unlocked, 0)].Name
		warnOfLoss(s.l, s.show, "no other admin is meant to stay, so the undo gives "+order.Login+" access again", "let another admin in first, or apply with --again --undo manual")
	}
}

// listPassedOver returns the leavers whose accounts are still open, if an undo has preferred another admin and has left none.
func (s *supervisor) listPassedOver(answers []verdict.Answer) (names []string) {
	at := slices.IndexFunc(answers, func(a verdict.Answer) bool { return a.ID == model.CheckAdmin && a.Account == "" && s.judge.IsWorse(a) })
	if at < 0 {
		return nil
	}
	admins := answers[at].Admins
	for _, lost := range admins.Lost {
		if !lost.IsClosed && !slices.ContainsFunc(admins.Missed, func(u model.Admin) bool { return u.Name == lost.Name }) {
			names = append(names, lost.Name)
		}
	}
	return names
}
