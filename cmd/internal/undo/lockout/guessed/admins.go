package guessed

import (
	"context"
	"errors"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/undo/verdict"
	"github.com/settle-cm/settle/model"
)

const noAdminLeft = "no admin can log in and become root any more: "

// PredictAdmins implements verdict.Access. It ignores firewalls, because a real login has just passed them.
func (g *guesser) PredictAdmins(ctx context.Context, before verdict.Before) []verdict.Answer {
	return g.checkAdmins(ctx, baseline(before), nil)
}

// checkAdmins returns the built-in check that at least one admin can log in, or nil if the admins cannot be determined.
// closure is non-nil if a firewall blocks everybody.
func (g *guesser) checkAdmins(ctx context.Context, p baseline, closure error) []verdict.Answer {
	if g.isOff() {
		return nil
	}
	users := g.readUsers(ctx)
	if users == nil {
		return nil
	}
	if closure != nil {
		for i := range users {
			users[i].Err = closure
			users[i].HasSu = false
		}
	}
	if p.hadAdmin() && !g.isWithinReach(ctx, p, users) {
		putOutOfReach(users)
	}
	g.applyLoginTest(ctx, users)
	admins := g.compareAdmins(p, users)
	a := verdict.NewBuiltinAnswer(ctx, model.Sign{ID: model.CheckAdmin, Err: explainNoAdmin(admins), IsFinal: true})
	a.Admins = admins
	return []verdict.Answer{a}
}

func (g *guesser) readUsers(ctx context.Context) (users []model.Admin) {
	for _, t := range g.run.Project.Types {
		if t.ReadAdmins != nil {
			users = t.ReadAdmins(ctx)
		}
	}
	return users
}

// explainNoAdmin returns an error if no admin can log in any more.
func explainNoAdmin(admins verdict.Admins) error {
	switch lost := admins.Lost; {
	case len(admins.Now) > 0:
		return nil
	case len(lost) == 1 && lost[0].HasSu: // root's login is off, but another user can still use su
		return nil
	case len(lost) == 0:
		return errors.New("no admin is known")
	case slices.ContainsFunc(admins.Users, isOutOfReach):
		return errors.New(noAdminLeft + errOutOfReach.Error())
	}
	return errors.New(noAdminLeft + findLikelyMistake(admins.Missed).Err.Error())
}

// findLikelyMistake returns the locked-out admin least likely to have been removed on purpose. It prefers a usable account, then
// one that is not locked.
func findLikelyMistake(lost []model.Admin) model.Admin {
	at := slices.IndexFunc(lost, func(u model.Admin) bool { return !u.IsClosed })
	if at < 0 {
		at = slices.IndexFunc(lost, func(u model.Admin) bool { return !u.IsExpired })
	}
	return lost[max(at, 0)]
}

func (g *guesser) compareAdmins(p baseline, users []model.Admin) verdict.Admins {
	admins := verdict.Admins{Users: users}
	for _, u := range users {
		switch {
		case u.Err == nil:
			admins.Now = append(admins.Now, u.Name)
		case isOutOfReach(u) && p.keepsSources(u): // addresses unchanged: nothing to roll back
		case p.wasAdmin(u.Name):
			admins.Lost = append(admins.Lost, u)
		}
	}
	for _, name := range p.listAdmins() {
		if !hasName(users, name) {
			gone := errors.New("the account of " + name + " is gone")
			admins.Lost = append(admins.Lost, model.Admin{Name: name, IsClosed: true, Err: gone})
		}
	}
	admins.HasSuccessor = slices.ContainsFunc(admins.Now, func(name string) bool { return !p.wasAdmin(name) })
	admins.Missed = filter(admins.Lost, func(u model.Admin) bool { return !g.isRemovedUser(u.Name) })
	if len(admins.Missed) == 0 {
		admins.Missed = admins.Lost
	}
	return admins
}

func hasName(users []model.Admin, name string) bool {
	return slices.ContainsFunc(users, func(u model.Admin) bool { return u.Name == name })
}

func filter(users []model.Admin, isKept func(model.Admin) bool) []model.Admin {
	return slices.DeleteFunc(slices.Clone(users), func(u model.Admin) bool { return !isKept(u) })
}
