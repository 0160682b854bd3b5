package user

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// isExpired reports whether the account has expired, which also blocks key logins.
func (c *comparison) isExpired() bool {
	return c.have.Expires >= 0 && int64(c.have.Expires) <= today()
}

// today returns the days since 1970, as in /etc/shadow.
func today() int64 {
	const day = 24 * 60 * 60
	return time.Now().Unix() / day
}

// wantsLock reports whether the password should be locked. If `locked` is not set, a deliberate lock is kept. A "!" may not
// be deliberate: useradd also writes it for an account without a password.
func (c *comparison) wantsLock() bool {
	hash, hasLock := strings.TrimLeft(c.have.Password, "!"), strings.HasPrefix(c.have.Password, "!")
	switch {
	case c.locked != nil:
		return *c.locked
	case !hasLock || c.isExpired() || strings.HasPrefix(hash, "$"):
		return hasLock
	}
	return c.password == "" && (len(c.keys) == 0 || hash != "")
}

// compareLogin compares password, lock and expiry. It reports whether the hash has to be set.
func (c *comparison) compareLogin() bool {
	hash, hasLock := strings.TrimLeft(c.have.Password, "!"), strings.HasPrefix(c.have.Password, "!")
	lock, newHash := c.wantsLock(), c.password != "" && c.password != hash
	if newHash {
		c.Differs("password", "", "")
	}
	wrongExpiry := c.locked != nil && lock != c.isExpired()
	switch {
	case wrongExpiry || lock != hasLock && c.locked != nil:
		c.Differs("locked", strconv.FormatBool(!lock), strconv.FormatBool(lock))
	case lock != hasLock && !newHash: // not a deliberate lock, but sshd without PAM refuses keys if the hash is "!"
		c.Differs("mark for no password", c.have.Password, noPassword)
	}
	if wrongExpiry {
		c.flags = append(c.flags, "--expiredate", map[bool]string{true: "1"}[lock]) // day 1 is in 1970; "" means never
	}
	switch {
	case newHash || lock == hasLock: // chpasswd sets the lock too
	case lock:
		c.flags = append(c.flags, "--lock")
	default:
		c.unlock(hash)
	}
	return newHash
}

func (c *comparison) unlock(hash string) {
	if hash == "" || hash == noPassword { // --unlock would leave an empty password
		c.flags = append(c.flags, "--password", noPassword)
		return
	}
	c.flags = append(c.flags, "--unlock")
	for range len(c.have.Password) - len(hash) - 1 { // Red Hat's passwd -l writes "!!", and each call removes one "!"
		c.Run("usermod", "--unlock", c.name)
	}
}

// setPassword returns the command that sets the hash. The hash goes on stdin, since any user can read a command line.
func (c *comparison) setPassword() kit.Program {
	hash := c.password
	if c.wantsLock() {
		hash = "!" + hash
	}
	return kit.Program{Argv: []string{"chpasswd", "--encrypted"}, Stdin: []byte(c.name + ":" + hash + "\n")}
}

// findRefusalForCaller returns an error if the change would lock out the user who runs settle.
func (c *comparison) findRefusalForCaller() error {
	if !c.isCaller() {
		return nil
	}
	if action := c.findLockOut(); action != "" {
		return passwd.RefuseForCaller(action)
	}
	if c.expires {
		return fmt.Errorf("%w, or set password_max_days: -1", passwd.RefuseForCaller(c.findOwnLockOut()))
	}
	memberships, primary := c.table.Memberships(c.name), c.table.GroupName(c.have.GID)
	for _, name := range append([]string{primary}, memberships...) {
		g := c.table.Group(name)
		isListed := slices.ContainsFunc(c.groups, func(listed string) bool { return c.table.Group(listed) == g })
		stays := isListed || c.isPrimary(name, g) || !c.onlyGroups && slices.Contains(memberships, name)
		if passwd.GrantsSudo(name) && !stays {
			return passwd.RefuseForCaller("take " + c.name + " out of " + name)
		}
	}
	return c.protectPassword()
}

// refuseBusy refuses an action while the user has processes, as userdel and usermod would.
func (c *comparison) refuseBusy(action string) error {
	if list := passwd.Processes(c.have.UID, c.Departure().Stops...); len(list) > 0 {
		return fmt.Errorf("refusing to %s %s: the user still runs %s; stop its processes first", action, c.name, model.ListPaths(list))
	}
	return nil
}
