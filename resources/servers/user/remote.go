package user

import (
	"fmt"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// inDirectory lists the properties that cannot be changed locally for an account from a directory service. Local group
// memberships and files in the home can.
var inDirectory = []string{"uid", "group", "shell", "home", "comment", "password", "locked", "password_min_days", "password_max_days", "password_warn_days", "password_inactive_days"}

func (c *comparison) refuseRemote() error {
	if c.have.Remote && slices.ContainsFunc(inDirectory, c.changes) {
		return passwd.RefuseRemote(c.Change)
	}
	return nil
}

// changeMemberships adds gpasswd commands, which unlike usermod also work for users from a directory service.
func (c *comparison) changeMemberships(have, want []string) {
	for _, name := range want {
		if !slices.Contains(have, name) {
			c.Run("gpasswd", "--add", c.have.Name, name)
		}
	}
	for _, name := range have {
		if !slices.Contains(want, name) {
			c.Run("gpasswd", "--delete", c.have.Name, name)
		}
	}
}

// refuseDynamic rejects the transient account that systemd provides while a DynamicUser service runs.
func (c *comparison) refuseDynamic() error {
	const first, last = 61184, 65519
	if c.have.Remote && c.have.Comment == "Dynamic User" && first <= c.have.UID && c.have.UID <= last {
		return fmt.Errorf("%s exists only while a service with DynamicUser runs: stop the service, and apply again", model.UserObject(c.name))
	}
	return nil
}
