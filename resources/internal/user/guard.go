package user

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/accounts"
	"github.com/settle-cm/settle/resources/internal/passwd"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
)

// findLockOut returns the change that ends the logins of the user, or "".
func (c *comparison) findLockOut() string {
	switch {
	case c.changes("locked") && c.wantsLock():
		return "lock " + c.name
	case c.changes("shell") && refusesLogin(c.shell):
		return "set the shell " + c.shell
	case c.changes("ssh_keys") && len(c.keys) == 0:
		return "revoke the last key"
	}
	return ""
}

func refusesLogin(shell string) bool {
	return slices.Contains([]string{"nologin", "false", "sync", "git-shell"}, path.Base(shell))
}

func isHash(password string) bool {
	return len(password) > 2 && !strings.ContainsAny(password[:1], "!*")
}

// changesSudo reports whether an earlier resource of a plan may change the rules of sudo.
func (c *comparison) changesSudo() bool {
	_, changesFile := c.ahead.Of(model.PathObject("/etc/sudoers"))
	return changesFile || c.ahead.ChangesBelow("/etc/sudoers.d")
}

// protectPassword refuses to take the caller's password away while sudo asks for it.
func (c *comparison) protectPassword() error {
	if c.password != noPassword || !isHash(c.have.Password) {
		return nil
	}
	switch grant := c.FindGrant(c.name); {
	case grant == passwd.GrantWithoutPassword:
		return nil
	case c.changesSudo() || grant == passwd.GrantUnknown && c.IsBlind():
		c.Notes = append(c.Notes, "this fails if sudo then asks "+c.name+" for a password")
		return nil
	}
	return fmt.Errorf("%w, or require a resource that grants NOPASSWD", passwd.RefuseForCaller("remove the password that sudo asks for"))
}

// protectRoot refuses to lock out root over ssh, unless another admin can log in.
func (c *comparison) protectRoot() error {
	action := c.findLockOut()
	if action == "" || c.have.UID != 0 || !passwd.IsRootOverSSH() {
		return nil
	}
	var lackPassword []string
	for _, name := range c.listOtherUsers() {
		switch grant, hasPassword := c.judgeAdmin(name); {
		case grant == passwd.GrantNone:
		case grant == passwd.GrantWithPassword && !hasPassword:
			lackPassword = append(lackPassword, name)
		default:
			return nil
		}
	}
	if len(lackPassword) == 0 {
		return fmt.Errorf("refusing to %s: root runs settle over ssh, and no other admin can log in; declare a user with ssh_keys in the group sudo or wheel, or require the resource that grants sudo", action)
	}
	c.warn(fmt.Sprintf("root loses its login, and sudo asks %s for a password that is not set: set password, or grant NOPASSWD", model.ListPaths(lackPassword)))
	return nil
}

// listOtherUsers returns the local and the declared users, and the members of sudo and wheel.
func (c *comparison) listOtherUsers() []string {
	names := c.db.ExpectedUsers()
	for _, u := range c.table.Users() {
		names = append(names, u.Name)
	}
	for _, name := range []string{"sudo", "wheel"} {
		if g := c.table.Group(name); g != nil {
			names = append(names, g.Members...)
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == c.name })
}

// judgeAdmin returns how a user becomes root after the earlier resources. It returns GrantNone for
// a user who cannot log in.
func (c *comparison) judgeAdmin(name string) (grant passwd.Grant, hasPassword bool) {
	outcome, foreseen := c.ahead.Of(model.UserObject(name))
	have := c.table.User(name)
	switch login := outcome.Values["login"]; {
	case outcome.Absent || login == "false":
		return passwd.GrantNone, false
	case have != nil:
		if login != "true" && !c.canLogIn(have) {
			return passwd.GrantNone, false
		}
		hasPassword = have.Remote || isHash(have.Password)
	case !foreseen:
		if hasPassword = c.isRemoteAdmin(name); !hasPassword {
			return passwd.GrantNone, false
		}
	}
	hasPassword = hasPassword || outcome.Values["password"] == "true"
	groups := slices.Concat(c.table.Memberships(name), strings.Fields(outcome.Values["groups"]))
	if have != nil {
		groups = append(groups, c.table.GroupName(have.GID))
	}
	return c.foreseeGrant(name, slices.ContainsFunc(groups, passwd.GrantsSudo), foreseen), hasPassword
}

// isRemoteAdmin reports whether only a directory service has a member of sudo or wheel.
func (c *comparison) isRemoteAdmin(name string) bool {
	_, err := accounts.UID(name)
	return err == nil && slices.ContainsFunc(c.table.Memberships(name), passwd.GrantsSudo)
}

// foreseeGrant asks sudo, and goes by the user's groups where its answer may not hold.
func (c *comparison) foreseeGrant(name string, isMember, isChanged bool) passwd.Grant {
	if c.changesSudo() {
		return passwd.GrantUnknown
	}
	grant := c.FindGrant(name)
	switch {
	case isMember && grant == passwd.GrantNone && isChanged:
		return passwd.GrantWithPassword
	case !isMember && grant == passwd.GrantUnknown && !c.IsBlind():
		return passwd.GrantNone
	}
	return grant
}

// canLogIn reports whether an account has a shell, and a key or a password that sshd takes.
func (c *comparison) canLogIn(u *passwd.User) bool {
	if refusesLogin(u.Shell) || u.Expires >= 0 && int64(u.Expires) <= today() {
		return false
	}
	sshd := c.SSHD()
	return u.Remote || sshd.Passwords && isHash(u.Password) || slices.ContainsFunc(sshd.KeyFilesOf(u.Name, u.Home, u.UID), func(file string) bool {
		f, _ := c.env.ReadFile(c.ahead, file) // sshd may not read it either
		return slices.ContainsFunc(sshkeys.Lines(f.Text), func(line string) bool { return sshkeys.Check(line) == nil })
	})
}

// describeLogin adds to the values of an outcome what judgeAdmin needs.
func (c *comparison) describeLogin(values map[string]string) {
	switch {
	case c.findLockOut() != "" || refusesLogin(c.shell) || c.Action == model.ActionCreate && len(c.keys) == 0 && !isHash(c.password):
		values["login"] = "false"
	case len(c.keys) > 0 || isHash(c.password):
		values["login"] = "true"
	}
	values["password"] = strconv.FormatBool(isHash(c.password))
	values["groups"] = strings.Join(append([]string{c.group}, c.groups...), " ")
}
