package user

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// chooseGroup selects a new user's primary group. It returns ownGroup if useradd creates the group.
func (c *comparison) chooseGroup() (string, error) {
	name := cmp.Or(c.group, c.name)
	_, isDeclared := c.db.DeclaredGroup(name)
	have, exists := c.findGroup(name)
	switch {
	case !exists && !isDeclared && c.hasOwnGroup():
		c.flags = append(c.flags, "--user-group")
		c.Leaves = append(c.Leaves, model.Outcome{Object: model.GroupObject(name)})
		return ownGroup, nil
	case c.group == "" && have != nil && have.GID < firstHuman && !isDeclared && !c.system:
		// Do not join a system group by accident: admin, operator or docker grant privileges.
		return "", fmt.Errorf("a system group named %s exists: set group: %s to make it the user's primary group, or name another one", name, name)
	}
	c.set("group", "", name, "--gid", name)
	return "", c.needGroup(name)
}

// findGroup reports whether a group will exist. The group is nil for one that is still to be created.
func (c *comparison) findGroup(name string) (*passwd.Group, bool) {
	outcome, foreseen := c.ahead.Of(model.GroupObject(name))
	if outcome.Absent {
		return nil, false
	}
	g := c.table.Group(name)
	return g, foreseen || g != nil
}

// needGroup checks that a group which the user should be in will exist.
func (c *comparison) needGroup(name string) error {
	if present, isDeclared := c.db.DeclaredGroup(name); isDeclared && !present {
		return fmt.Errorf("the manifest declares the group %s as absent: take the user out of it", name)
	}
	if _, exists := c.findGroup(name); !exists {
		c.Obstacles = append(c.Obstacles, model.MissingAccountError{Object: model.GroupObject(name)})
	}
	return nil
}

func (c *comparison) comparePrimaryGroup() error {
	if c.group == "" {
		return nil
	}
	if g, _ := c.findGroup(c.group); g == nil || g.GID != c.have.GID {
		c.set("group", c.table.GroupName(c.have.GID), c.group, "--gid", c.group)
	}
	return c.needGroup(c.group)
}

func (c *comparison) primaryGroup() string {
	if c.group == "" && c.Action != model.ActionCreate {
		return c.table.GroupName(c.have.GID)
	}
	return cmp.Or(c.group, c.name)
}

// isPrimary reports whether a group will be the user's primary one.
func (c *comparison) isPrimary(name string, g *passwd.Group) bool {
	if c.group == "" && c.Action != model.ActionCreate {
		return g != nil && g.GID == c.have.GID
	}
	primary := cmp.Or(c.group, c.name)
	return name == primary || g != nil && g.Name == primary
}

func (c *comparison) compareGroups() error {
	have := slices.Sorted(slices.Values(c.table.Memberships(cmp.Or(c.have.Name, c.name))))
	var want []string
	for _, name := range c.groups {
		switch g, _ := c.findGroup(name); {
		case g != nil && slices.Contains(have, g.Name):
			want = append(want, g.Name)
		case c.isPrimary(name, g), g != nil && slices.Contains(g.Members, c.name):
			continue
		case g != nil && g.Remote:
			return fmt.Errorf("the group %s comes from a directory service: add %s to it there", name, c.name)
		case g != nil && c.have.Remote: // gpasswd does not accept a gid
			want = append(want, g.Name)
		default:
			want = append(want, name)
		}
		if err := c.needGroup(name); err != nil {
			return err
		}
	}
	if !c.onlyGroups {
		want = append(want, have...)
	}
	slices.Sort(want)
	if want, have = slices.Compact(want), slices.Compact(have); !slices.Equal(want, have) {
		c.noteMemberships(have)
		list := strings.Join(want, ",")
		if c.Differs("groups", strings.Join(have, ","), list); c.have.Remote {
			c.changeMemberships(have, want)
		} else {
			c.flags = append(c.flags, "--groups", list)
		}
	}
	return nil
}
