package passwd

import (
	"context"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// undoRemoval returns model.Effect.Undo for an account that a table still has.
func (s *Spec) undoRemoval(before *Table) func(context.Context) error {
	return func(ctx context.Context) error {
		s.DB.changing.Lock()
		defer s.DB.changing.Unlock()
		now, err := s.DB.Read(ctx, model.Ask{}, Names{})
		if err != nil {
			return err
		}
		for _, p := range listRecreation(s.Account, before, now) {
			if err := s.runProgram(ctx, model.Stage{}, &model.Effect{}, p); err != nil {
				return err
			}
		}
		return nil
	}
}

// listRecreation returns the programs that bring back a removed account. They fail when its
// successor has taken the id after all.
func listRecreation(account model.Object, before, now *Table) (list []kit.Program) {
	addGroup := func(g *Group) {
		list = append(list, kit.Program{Argv: []string{"groupadd", "--gid", FormatID(g.GID), g.Name}})
		if len(g.Members) > 0 {
			list = append(list, kit.Program{Argv: []string{"gpasswd", "--members", strings.Join(g.Members, ","), g.Name}})
		}
	}
	if account.Kind == model.ObjectGroup {
		addGroup(before.Group(account.Name))
		return list
	}
	u := before.User(account.Name)
	if g := before.GroupOf(u.GID); g != nil && now.GroupOf(u.GID) == nil {
		addGroup(&Group{Name: g.Name, GID: g.GID})
	}
	argv := []string{
		"useradd", "--no-create-home", "--uid", FormatID(u.UID), "--gid", FormatID(u.GID), "--groups", strings.Join(before.Memberships(u.Name), ","),
		"--home-dir", u.Home, "--shell", u.Shell, "--comment", u.Comment,
	}
	if u.Expires != Never {
		argv = append(argv, "--expiredate", strconv.Itoa(u.Expires))
	}
	list = append(list, kit.Program{Argv: append(argv, u.Name)})
	if u.Password != "" {
		list = append(list, kit.Program{Argv: []string{"chpasswd", "--encrypted"}, Stdin: []byte(u.Name + ":" + u.Password + "\n")})
	}
	return list
}
