package user

import (
	"fmt"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/internal/passwd"
)

// inDirectory lists the properties that only a directory service can change for its accounts.
// Local groups and the home belong to this machine.
var inDirectory = []string{"uid", "group", "shell", "home", "comment", "password", "locked", "password_min_days", "password_max_days", "password_warn_days", "password_inactive_days"}

func (c *comparison) refuseRemote() error {
	if c.have.Remote && slices.ContainsFunc(inDirectory, c.changes) {
		return passwd.RefuseRemote(c.Change)
	}
	return nil
}

// changeMemberships adds the programs for a user that usermod does not know.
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

// refuseDynamic refuses an account that systemd makes up while a service with DynamicUser runs.
func (c *comparison) refuseDynamic() error {
	const first, last = 61184, 65519
	if c.have.Remote && c.have.Comment == "Dynamic User" && first <= c.have.UID && c.have.UID <= last {
		return fmt.Errorf("%s exists only while a service with DynamicUser runs: stop the service, and apply again", model.UserObject(c.name))
	}
	return nil
}
