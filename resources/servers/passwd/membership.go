package passwd

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

// memberOf separates the user from the group in the name of a membership.
const memberOf = " in "

// Membership returns the object that represents a user's membership in a group.
func Membership(user, group string) model.Object {
	return model.Object{Kind: model.ObjectMembership, Name: user + memberOf + group}
}

// SplitMembership is the reverse of Membership.
func SplitMembership(o model.Object) (user, group string) {
	user, group, _ = strings.Cut(o.Name, memberOf)
	return user, group
}
