package exec

import (
	"errors"
	"fmt"
	"os"
	"os/user"
	"strconv"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/accounts"
)

// account is the account that a command runs as.
type account struct {
	name, home, shell string
	credential        *model.Credential // nil: the account that runs settle
}

// otherUser returns the user or group that the command runs as when settle runs as
// another one, else "". Such a command needs root.
func (c *command) otherUser() string {
	if c.user == "" && c.group == "" {
		return ""
	}
	euid, egid := strconv.Itoa(os.Geteuid()), strconv.Itoa(os.Getegid())
	if c.user != "" && c.user != euid {
		if uid, err := accounts.UID(c.user); err != nil || int(uid) != os.Geteuid() {
			return c.user
		}
	}
	if c.group != "" && c.group != egid {
		if gid, err := accounts.GID(c.group); err != nil || int(gid) != os.Getegid() {
			return "group " + c.group
		}
	}
	return ""
}

// account looks up the account of the command. It is called right before the
// command starts, because an earlier resource may create the user.
func (c *command) account() (account, error) {
	if c.otherUser() == "" {
		if c.user == "" {
			return account{}, nil
		}
		return currentAccount(), nil
	}
	who := account{name: "root", home: "/root", credential: &model.Credential{}}
	if c.user != "" {
		login, err := accounts.FindLogin(c.user)
		if err != nil {
			return account{}, err
		}
		who.name, who.home, who.credential = login.Name, login.Home, &login.Credential
	}
	who.shell = "/bin/sh"
	if c.group == "" {
		return who, nil
	}
	gid, err := accounts.GID(c.group)
	who.credential.GID = gid
	return who, err
}

// requireRoot returns an error when the command needs root and settle is not root.
func (c *command) requireRoot() error {
	if other := c.otherUser(); other != "" && os.Geteuid() != 0 {
		return model.NotPermitted(fmt.Errorf("run as %s: only root may", other))
	}
	return nil
}

// currentAccount returns the account that runs settle, by uid, because HOME and USER
// may be unset. It must not run getent, because building the environment of getent calls it.
func currentAccount() account {
	if u, err := user.Current(); err == nil {
		return account{name: u.Username, home: u.HomeDir}
	}
	return account{name: strconv.Itoa(os.Geteuid()), home: "/"}
}

// listMissingAccounts returns the obstacles that remain of an error of account, after the earlier
// resources of a plan have created theirs.
func (c *command) listMissingAccounts(ahead *model.PlannedState, err error) (obstacles []error) {
	if _, ok := errors.AsType[model.MissingAccountError](err); !ok {
		return []error{err}
	}
	for _, account := range []model.Object{model.UserObject(c.user), model.GroupObject(c.group)} {
		if account.Name == "" {
			continue
		}
		if err := accounts.Foresee(ahead, account); err != nil {
			obstacles = append(obstacles, err)
		}
	}
	return obstacles
}

// decideWithoutAccount answers for a command whose creates, inputs or guards cannot be read,
// because the lookup of its account has failed.
func (c *command) decideWithoutAccount(ask model.Ask, err error) (model.Decision, error) {
	switch {
	case !ask.Planned.Early:
		return model.Decision{}, accounts.Advise(err)
	case len(c.listMissingAccounts(ask.Planned.State, err)) > 0:
		return model.Decision{}, err
	}
	decides := "inputs"
	if len(c.guards.Creates) > 0 {
		decides = "creates"
	} else if len(c.guards.Commands) > 0 {
		decides = c.guards.Commands[0].Property
	}
	return model.Decision{Act: true, Basis: model.Basis{Read: []string{decides}}}, nil
}
