package user

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

const (
	noPassword = "*"      // unlike "!", sshd does not treat this as a locked account
	firstHuman = 1000     // the lowest uid and gid that distributions give to people
	ownGroup   = ",group" // suffix of the uid in an ownership record if useradd created the user's group
)

const (
	keyDirectory = ".ssh"
	keyFile      = "authorized_keys"

	directoryMode uint32 = 0o700
	fileMode      uint32 = 0o600
)

// user is a declared user resource. A nil or empty field is not declared.
type user struct {
	env *kit.Env
	db  *passwd.Database

	name, group, shell, home, password     string
	keyPair                                string // key type, such as ed25519
	ageing                                 ageing
	uid                                    *uint32
	comment                                *string
	locked, createHome                     *bool
	groups, keys                           []string
	absent, system, onlyGroups, removeHome bool
	hasKeys                                bool // `ssh_keys` is set, even if empty
	labelsByPolicy                         bool // false in a prune or an undo, which leaves SELinux labels as they are
}

// assumeHome returns the declared or conventional home. It is used at load time, when the host's accounts are not read.
func (u *user) assumeHome() string {
	if u.name == "root" {
		return cmp.Or(u.home, "/root")
	}
	return cmp.Or(u.home, "/home/"+u.name)
}

// hasOwnGroup reports whether a new user's primary group is named after the user.
func (u *user) hasOwnGroup() bool { return u.group == "" || u.group == u.name }

// makesHome returns the effective value of `create_home`.
func (u *user) makesHome() bool {
	if u.createHome != nil {
		return *u.createHome
	}
	return !u.system || u.needsHome()
}

func (u *user) needsHome() bool { return len(u.keys) > 0 || u.keyPair != "" }

// comparison is the state for comparing a declared user with the account on the host.
type comparison struct {
	*user
	*passwd.Change
	table *passwd.Table
	ahead *model.PlannedState
	have  passwd.User // the current account; for a new user, useradd's defaults
	flags []string    // for useradd or usermod

	formerUID *uint32       // uid that a new user reuses, from an existing home or a pruned account
	given     []model.Trace // ownership records for the memberships and keys being added
	isClosed  bool          // when pruning: the account is expired if its removal fails
	agesOut   bool          // the new password ageing blocks all logins immediately
	expires   bool          // ageing blocks commands over ssh, and thus the next settle run
	isAsFound bool          // ignore directory attributes declared in the manifest
}

// set records a difference, and the useradd or usermod flags that fix it.
func (c *comparison) set(property, from, to string, flags ...string) {
	c.Differs(property, from, to)
	c.flags = append(c.flags, flags...)
}

func (c *comparison) changes(property string) bool {
	return slices.ContainsFunc(c.Causes, func(cause model.Cause) bool { return cause.Object == c.Account && cause.Property == property })
}
