package passwd

import (
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// listRecreation returns the commands that recreate a removed account. They fail if another account has taken its id.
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
