package user

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/accounts"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
	"github.com/settle-cm/settle/resources/servers/login/guess"
	"github.com/settle-cm/settle/resources/servers/login/sudo"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// findLockOut describes the change that would disable the user's logins, or returns "".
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

// mayLoseLogin reports whether the declared properties could disable the user's logins.
func (u *user) mayLoseLogin() bool {
	return u.hasKeys && len(u.keys) == 0 || u.locked != nil && *u.locked || refusesLogin(u.shell) ||
		u.ageing.setsLimit() || u.password == noPassword
}

// findOwnLockOut is like findLockOut, but also covers password expiry that would stop the user from running settle again.
func (c *comparison) findOwnLockOut() string {
	switch action := c.findLockOut(); {
	case action != "" || !c.expires:
		return action
	case c.removesPassword():
		return "remove the password of " + c.name + ", which has a maximum age"
	}
	return "let the password of " + c.name + " expire"
}

func (u *user) isCaller() bool {
	return u.name == passwd.Caller() || u.name == passwd.CallerBehindSu()
}

func (c *comparison) removesPassword() bool {
	return c.password == noPassword && isHash(c.have.Password)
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

// protectPassword refuses to remove the password of the user who runs settle if sudo requires it.
func (c *comparison) protectPassword() error {
	if !c.removesPassword() {
		return nil
	}
	switch grant := guess.FindGrant(c.Change, c.name); {
	case grant == sudo.GrantWithoutPassword:
		return nil
	case c.changesSudo() || grant == sudo.GrantUnknown && c.IsBlind():
		c.Note("this fails if sudo then asks " + c.name + " for a password")
		return nil
	}
	return fmt.Errorf("%w, or require a resource that grants NOPASSWD", passwd.RefuseForCaller("remove the password that sudo asks for"))
}

// waitForAdmins orders a resource that may lock out root after the resources that may give another admin access.
func waitForAdmins(b *model.Body) {
	b.Needs(passwd.Everyone())
	b.Needs(model.PackageObject("sudo"))
	b.Objects.Reads = append(b.Objects.Reads, model.ReadPath{
		Path: "/etc", By: model.ByObject, Pattern: "/etc/{sudoers,ssh/sshd_config}*",
		Match: func(file string, _ bool) bool {
			return strings.HasPrefix(file, "/etc/sudoers") || strings.HasPrefix(file, "/etc/ssh/sshd_config")
		},
	})
}

// protectRoot refuses to lock out root over ssh, unless another user can log in and become root.
func (c *comparison) protectRoot() error {
	action := c.findOwnLockOut()
	if action == "" || c.have.UID != 0 || !passwd.IsRootOverSSH() {
		return nil
	}
	if c.env.Login == c.name {
		c.Note(guess.DescribeClosedLogin("the run would " + action))
	}
	var others, lackPassword, mayLack, ageOut []string
	for _, name := range c.listOtherUsers() {
		other, ok := c.foreseeLogin(name)
		if !ok {
			continue
		}
		switch grant := c.foreseeGrant(name, slices.ContainsFunc(other.groups, passwd.GrantsSudo), other.isChanged); {
		case other.agesOut:
			ageOut = append(ageOut, name)
		case grant == sudo.GrantNone:
			others = append(others, name)
		case grant == sudo.GrantWithPassword && !other.hasPassword:
			others, lackPassword = append(others, name), append(lackPassword, name)
		case grant == sudo.GrantUnknown && !other.hasPassword && c.ahead != nil:
			mayLack = append(mayLack, name)
		default:
			return nil
		}
	}
	return c.judgeWithoutSudo(action, others, lackPassword, mayLack, ageOut)
}

// judgeWithoutSudo decides whether root may be locked out when no user is known to have working sudo. The lists are users
// who can log in (others), who lack a password that sudo requires (lackPassword) or may require (mayLack), and whom
// password expiry will lock out (ageOut).
func (c *comparison) judgeWithoutSudo(action string, others, lackPassword, mayLack, ageOut []string) error {
	const refusal = "refusing to %s: root runs settle over ssh, and "
	switch {
	case len(others) > 0 && c.allowsSu():
		c.Note("root loses its keys; " + model.ListPaths(others) + " can log in, and su then needs root's password")
		return nil
	case len(mayLack) > 0:
		c.Note("this fails if sudo then asks " + model.ListPaths(mayLack) + " for a password, which is not set")
		return nil
	case !sudo.IsInstalled():
		return fmt.Errorf(refusal+"no other admin can log in, because sudo is not installed: declare the package sudo, and a user with ssh_keys and a password in the group sudo or wheel", action)
	case len(lackPassword) > 0:
		return fmt.Errorf(refusal+"sudo asks %s for a password that is not set: set password, or grant NOPASSWD", action, model.ListPaths(lackPassword))
	case len(ageOut) > 0:
		return fmt.Errorf(refusal+"no other admin keeps a login: a maximum password age will lock out %s, with no password to change; set password_max_days: -1 or password there", action, model.ListPaths(ageOut))
	case c.expires && c.findLockOut() == "":
		return fmt.Errorf(refusal+"no other admin keeps a login; set password_max_days: -1 for root, or for a user with ssh_keys and sudo", action)
	}
	return fmt.Errorf(refusal+"no other admin can log in; declare a user with ssh_keys and a password in the group sudo or wheel, or require the resource that grants sudo", action)
}

// protectLastAdmin refuses password ageing that would lock out the last admin. It applies when settle runs without sudo or
// ssh, such as from a timer.
func (c *comparison) protectLastAdmin() error {
	locksOut := c.agesOut || c.expires && !c.keepsPassword()
	if !locksOut || passwd.IsRootOverSSH() || cmp.Or(passwd.CallerBehindSu(), "root") != "root" {
		return nil
	}
	keepsAccess := func(name string) bool {
		l, ok := c.foreseeAdmin(name)
		return ok && !l.agesOut && !c.db.LosesLogin(c.table.User(name))
	}
	if _, isAdmin := c.foreseeAdmin(c.name); !isAdmin || slices.ContainsFunc(c.listOtherUsers(), keepsAccess) {
		return nil
	}
	return fmt.Errorf("refusing to %s: no other admin keeps a login; set password_max_days: -1 or a new password, or require another user with ssh_keys and sudo", c.findOwnLockOut())
}

// endsLogin reports whether the declared state leaves the account unable to log in, immediately or after password expiry.
func (u *user) endsLogin(have passwd.User) bool {
	if u.absent || u.locked != nil && *u.locked || refusesLogin(u.shell) {
		return true
	}
	have.Ageing[passwd.MaxDays] = *cmp.Or(u.ageing[passwd.MaxDays], &have.Ageing[passwd.MaxDays])
	return !isHash(cmp.Or(u.password, have.Password)) && (have.PasswordEnds() != 0 || u.hasKeys && len(u.keys) == 0)
}

// foreseeAdmin predicts whether a user can log in and become root after the earlier resources.
func (c *comparison) foreseeAdmin(name string) (l login, ok bool) {
	l, ok = c.foreseeLogin(name)
	if have := c.table.User(name); have != nil && have.UID == 0 { // root's password also works on the console and with su
		outcome, _ := c.ahead.Of(model.UserObject(name))
		return l, ok || outcome.Values["login"] != "false" && l.hasPassword && !isShutOut(*have, true)
	}
	if !ok {
		return l, false
	}
	isMember := slices.ContainsFunc(l.groups, passwd.GrantsSudo)
	grant := c.foreseeGrant(name, isMember, l.isChanged)
	return l, grant == sudo.GrantWithoutPassword || grant == sudo.GrantWithPassword && l.hasPassword || grant == sudo.GrantUnknown && isMember
}

// allowsSu reports whether the account keeps a password and a shell.
func (c *comparison) allowsSu() bool {
	return isHash(cmp.Or(c.password, c.have.Password)) && !c.wantsLock() && !c.expires && !refusesLogin(cmp.Or(c.shell, c.have.Shell))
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

// login is another user's planned state, as far as it affects logging in.
type login struct {
	groups                          []string
	hasPassword, isChanged, agesOut bool
}

// foreseeLogin predicts whether a user can log in after the earlier resources.
func (c *comparison) foreseeLogin(name string) (l login, ok bool) {
	outcome, foreseen := c.ahead.Of(model.UserObject(name))
	l = login{slices.Concat(c.table.Memberships(name), strings.Fields(outcome.Values["groups"])), outcome.Values["password"] == "true", foreseen, willAgeOut(c.table.User(name), outcome)}
	switch have, says := c.table.User(name), outcome.Values["login"]; {
	case outcome.Absent || says == "false":
		return l, false
	case have != nil:
		l.groups, l.hasPassword = append(l.groups, c.table.GroupName(have.GID)), l.hasPassword || have.Remote || isHash(have.Password)
		other := comparison{user: &user{env: c.env, db: c.db, name: name, groups: l.groups}, Change: c.Change, table: c.table, ahead: c.ahead, have: *have}
		return l, other.canLogIn(says == "true")
	case foreseen:
		return l, c.ahead.ChangesBelow("/etc/ssh") || c.SSHD(name, append(l.groups, name)).Excludes == ""
	}
	l.hasPassword = true
	return l, c.isRemoteAdmin(name)
}

// willAgeOut reports whether a user will be locked out by having a maximum password age but no password to renew.
func willAgeOut(have *passwd.User, outcome model.Outcome) bool {
	if says, ok := outcome.Values["ages out"]; ok {
		return says == "true"
	}
	return have != nil && have.PasswordEnds() != 0 && !isHash(have.Password)
}

// isRemoteAdmin reports whether a user missing from the table exists in a directory service, and is in sudo or wheel.
func (c *comparison) isRemoteAdmin(name string) bool {
	_, err := accounts.UID(name)
	return err == nil && slices.ContainsFunc(c.table.Memberships(name), passwd.GrantsSudo)
}

// foreseeGrant predicts what a user needs to become root. It queries sudo, and falls back on isMember (of sudo or wheel) if
// the result may be outdated or unknown.
func (c *comparison) foreseeGrant(name string, isMember, isChanged bool) sudo.Grant {
	_, installsSudo := c.ahead.Of(model.PackageObject("sudo"))
	if c.changesSudo() {
		return sudo.GrantUnknown
	}
	if !sudo.IsInstalled() && !installsSudo && c.ahead.Doubt() == "" {
		return sudo.GrantNone
	}
	grant := guess.FindGrant(c.Change, name)
	switch {
	case isMember && grant == sudo.GrantNone && isChanged:
		return sudo.GrantUnknown
	case !isMember && grant == sudo.GrantUnknown && !c.IsBlind():
		return sudo.GrantNone
	}
	return grant
}

// canLogIn reports whether an account has a shell, and a key or password that sshd accepts. getsLogin means that an earlier
// resource in the plan declares a key or password for the account.
func (c *comparison) canLogIn(getsLogin bool) bool {
	sshd, u := c.readSSHD(), c.have
	switch {
	case sshd.Excludes != "" || !getsLogin && (refusesLogin(u.Shell) || c.isExpired() || isShutOut(u, isHash(u.Password))):
		return false
	case u.Remote || sshd.Passwords && isHash(u.Password):
		return true
	}
	return slices.ContainsFunc(sshd.KeyFilesOf(u.Name, u.Home, u.UID), func(file string) bool {
		f, _ := c.env.ReadFile(c.ahead, file) // an unreadable file has no keys
		hasKey := getsLogin || slices.ContainsFunc(sshkeys.Lines(f.Text), func(line string) bool { return sshkeys.CheckFirst(line) == nil })
		return hasKey && (!disk.IsWithin(file, u.Home) || c.findFaultOfHome(u.Home, sshd) == "")
	})
}

// describeLogin adds the planned-state values that foreseeLogin reads.
func (c *comparison) describeLogin(values map[string]string) {
	switch {
	case c.findLockOut() != "" || c.agesOut || refusesLogin(c.shell) || c.Action == model.ActionCreate && !c.getsKeys() && !isHash(c.password):
		values["login"] = "false"
	case len(c.keys) > 0 || isHash(c.password):
		values["login"] = "true"
	}
	values["password"] = strconv.FormatBool(isHash(c.password))
	values["ages out"] = strconv.FormatBool(c.have.PasswordEnds() != 0 && !c.keepsPassword())
	values["groups"] = strings.Join(append([]string{c.group}, c.groups...), " ")
}
