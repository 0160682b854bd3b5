// Package accounts translates between the names and ids of users and groups, with one cache for the whole process. Resource
// types such as file, exec and user call it. Start at [ID].
package accounts

import (
	"errors"
	"fmt"
	"os/user"
	"strconv"
	"sync"

	"github.com/settle-cm/settle/model"
)

// ids caches the id of each account that was found. A missing name is not cached.
var (
	mu  sync.Mutex
	ids map[model.Object]uint32
)

// Forget clears the cache. Call it after running a program that may have changed accounts.
func Forget() {
	mu.Lock()
	defer mu.Unlock()
	ids = nil
	forgetAnswers()
}

// UID returns the id of a user that is given by name or number.
func UID(name string) (uint32, error) { return ID(model.UserObject(name)) }

// GID returns the id of a group that is given by name or number.
func GID(name string) (uint32, error) { return ID(model.GroupObject(name)) }

// ID returns the id of a user or group. A number that is not an account name is taken as the id. The error is a
// model.MissingAccountError.
func ID(account model.Object) (uint32, error) {
	mu.Lock()
	defer mu.Unlock()
	if id, ok := ids[account]; ok {
		return id, nil
	}
	id, err := strconv.ParseUint(lookUp(account), 10, 32)
	if err != nil {
		return 0, model.MissingAccountError{Object: account}
	}
	if ids == nil {
		ids = map[model.Object]uint32{}
	}
	ids[account] = uint32(id)
	return uint32(id), nil
}

// lookUp returns an account's id as a string, or its name if there is no such account.
func lookUp(account model.Object) string {
	if account.Kind == model.ObjectGroup {
		if g, err := user.LookupGroup(account.Name); err == nil {
			return g.Gid
		}
	} else if u, err := user.Lookup(account.Name); err == nil {
		return u.Uid
	}
	if _, err := strconv.ParseUint(account.Name, 10, 32); err == nil {
		return account.Name
	}
	if account.Kind == model.ObjectGroup {
		if g := askGroup(account.Name); g != nil {
			return g.Gid
		}
	} else if u := askUser(account.Name); u != nil {
		return u.Uid
	}
	return account.Name
}

// ForeseeID is like ID, but includes the planned changes of earlier resources. It returns nil, nil for a new account whose
// id the system will choose.
func ForeseeID(ahead *model.PlannedState, account model.Object) (*uint32, error) {
	outcome, foreseen := ahead.Of(account)
	if foreseen && outcome.Absent {
		return nil, model.MissingAccountError{Object: account}
	}
	property := "uid"
	if account.Kind == model.ObjectGroup {
		property = "gid"
	}
	if id, err := strconv.ParseUint(outcome.Values[property], 10, 32); err == nil {
		return new(uint32(id)), nil
	}
	id, err := ID(account)
	switch {
	case err == nil:
		return &id, nil
	case foreseen:
		return nil, nil
	}
	return nil, err
}

// Foresee returns an error if the account will not exist after the planned changes of earlier resources.
func Foresee(ahead *model.PlannedState, account model.Object) error {
	_, err := ForeseeID(ahead, account)
	return err
}

// Advise adds a suggested fix to a missing-account error.
func Advise(err error) error {
	if missing, ok := errors.AsType[model.MissingAccountError](err); ok {
		return fmt.Errorf("%w: declare it with the type %s, or require the resource that creates it", err, missing.Kind)
	}
	return err
}

// UserName returns the name of a user id, or the number when it has no name.
func UserName(id uint32) string {
	text := strconv.FormatUint(uint64(id), 10)
	if u, err := user.LookupId(text); err == nil {
		return u.Username
	}
	if u := askUser(text); u != nil {
		return u.Username
	}
	return text
}

// GroupName returns the name of a group id, or the number when it has no name.
func GroupName(id uint32) string {
	text := strconv.FormatUint(uint64(id), 10)
	if g, err := user.LookupGroupId(text); err == nil {
		return g.Name
	}
	if g := askGroup(text); g != nil {
		return g.Name
	}
	return text
}
