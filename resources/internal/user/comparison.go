package user

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/internal/passwd"
)

const (
	noPassword = "*"      // unlike "!", sshd does not take it for a locked account
	firstHuman = 1000     // the lowest uid and gid that distributions give to people
	ownGroup   = ",group" // follows the uid in a proof, if useradd has made the user's group
)

const (
	keyDirectory = ".ssh"
	keyFile      = "authorized_keys"

	directoryMode uint32 = 0o700
	fileMode      uint32 = 0o600
)

// user is one resource as declared. A nil or empty field is not declared.
type user struct {
	env *kit.Env
	db  *passwd.Database

	name, group, shell, home, password     string
	keyPair                                string // the type of the key
	ageing                                 ageing
	uid                                    *uint32
	comment                                *string
	locked, createHome                     *bool
	groups, keys                           []string
	absent, system, onlyGroups, removeHome bool
	hasKeys                                bool // ssh_keys is given, perhaps as an empty list
	// isStrict is set in edition 3, and for a user with ageing. The guards then count a maximum age without a
	// password as a lock-out, and also protect the user of "sudo su -".
	isStrict  bool
	labelling disk.Labelling
}

// assumeHome returns the home as far as the loader knows it, which does not read the machine.
func (u *user) assumeHome() string {
	if u.name == "root" {
		return cmp.Or(u.home, "/root")
	}
	return cmp.Or(u.home, "/home/"+u.name)
}

// hasOwnGroup reports whether the primary group of a new user has the user's name.
func (u *user) hasOwnGroup() bool { return u.group == "" || u.group == u.name }

// makesHome returns the value of create_home.
func (u *user) makesHome() bool {
	if u.createHome != nil {
		return *u.createHome
	}
	return !u.system || u.needsHome()
}

// needsHome reports whether the user declares files in the home.
func (u *user) needsHome() bool { return len(u.keys) > 0 || u.keyPair != "" }

// comparison is the work of comparing one user with the machine.
type comparison struct {
	*user
	*passwd.Change
	table *passwd.Table
	ahead *model.Foresight
	have  passwd.User // for a new user, what useradd would make without options
	flags []string    // for useradd or usermod

	formerUID *uint32       // of the home or the leaver that a new user gets back
	given     []model.Trace // the memberships and keys that the change adds
	isClosed  bool          // of a leaver: the run expires the account if its removal fails
	agesOut   bool          // the new password ageing ends all logins at once
	expires   bool          // it stops at least the commands over ssh, and so the next run of settle
	isAsFound bool          // what the manifest declares for a directory does not count
}

// set notes a difference, with the flags that make it.
func (c *comparison) set(property, from, to string, flags ...string) {
	c.Differs(property, from, to)
	c.flags = append(c.flags, flags...)
}

func (c *comparison) changes(property string) bool {
	return slices.ContainsFunc(c.Causes, func(cause model.Cause) bool { return cause.Object == c.Account && cause.Property == property })
}
