package accounts

import (
	"fmt"
	"os/user"
	"slices"
	"strconv"

	"github.com/settle-cm/settle/model"
)

// Login has the ids and home directory needed to run a process as a user.
type Login struct {
	Name, Home string
	model.Credential
}

// FindLogin looks up a user by name or uid. A uid need not have an account.
func FindLogin(name string) (*Login, error) {
	u, err := lookUpUser(name)
	if err != nil {
		return nil, err
	}
	uid, err := strconv.ParseUint(u.Uid, 10, 32)
	if err != nil {
		return nil, fmt.Errorf("look up user %q: its uid %q is no number", name, u.Uid)
	}
	gid, err := strconv.ParseUint(u.Gid, 10, 32)
	if err != nil {
		return nil, fmt.Errorf("look up user %q: its gid %q is no number", name, u.Gid)
	}
	return &Login{u.Username, u.HomeDir, model.Credential{UID: uint32(uid), GID: uint32(gid), Groups: listGroups(u)}}, nil
}

func lookUpUser(name string) (*user.User, error) {
	if u, err := user.Lookup(name); err == nil {
		return u, nil
	}
	if u, err := user.LookupId(name); err == nil {
		return u, nil
	}
	if u := askUser(name); u != nil {
		return u, nil
	}
	if _, err := strconv.ParseUint(name, 10, 32); err != nil {
		return nil, model.MissingAccountError{Object: model.UserObject(name)}
	}
	return &user.User{Uid: name, Gid: name, Username: name, HomeDir: "/"}, nil // a uid without an account
}

// listGroups returns the user's supplementary groups. A uid without an account has none.
func listGroups(u *user.User) []uint32 {
	ids, err := u.GroupIds()
	if err != nil {
		return nil
	}
	if _, err := user.Lookup(u.Username); err != nil {
		ids = append(ids, askGroups(u.Username)...)
	}
	var list []uint32
	for _, id := range ids {
		if gid, err := strconv.ParseUint(id, 10, 32); err == nil && !slices.Contains(list, uint32(gid)) {
			list = append(list, uint32(gid))
		}
	}
	return list
}
