package user

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/accounts"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// delete plans the removal of the user, and of the same-named group unless keepGroup is set or the group is still needed.
func (c *comparison) delete(keepGroup bool) error {
	c.Remove(c.have.UID)
	switch {
	case c.have.UID == 0:
		return errors.New("refusing to remove " + c.name + ": it is the superuser (uid 0)")
	case c.have.Remote:
		return passwd.RefuseRemote(c.Change)
	case c.name == passwd.Caller():
		return passwd.RefuseForCaller("remove " + c.name)
	}
	if err := c.refuseBusy("remove"); err != nil {
		if c.isClosed {
			return err
		}
		return fmt.Errorf("%w; the account stays open until then, unless you declare it as present, with locked: true", err)
	}
	if !c.removeHome {
		c.Run("userdel", c.name)
	} else if err := c.deleteHome(path.Clean(c.have.Home)); err != nil {
		return err
	}
	if g := c.table.GroupOf(c.have.GID); g != nil && g.Name == c.name {
		c.decideOwnGroup(g, keepGroup)
	}
	return nil
}

func (c *comparison) decideOwnGroup(g *passwd.Group, keepGroup bool) {
	goes := !keepGroup && !c.isShared(g) && (c.Owner == nil || c.Owner(model.GroupObject(g.Name)) == "")
	if goes {
		c.Show("-", "group "+g.Name)
		c.Leaves = append(c.Leaves, model.Outcome{Object: model.GroupObject(g.Name), Absent: true})
	}
	// Whether userdel removes the group depends on login.defs, and it has no flag for that.
	c.Amend = func(t *passwd.Table) []string {
		switch exists := t.GroupOf(g.GID) != nil; {
		case exists && goes:
			return []string{"groupdel", g.Name}
		case !exists && !goes:
			return []string{"groupadd", "--gid", passwd.FormatID(g.GID), g.Name}
		}
		return nil
	}
}

// isShared reports whether another user will be in a group.
func (c *comparison) isShared(g *passwd.Group) bool {
	stays := func(name string) bool {
		if name == c.name {
			return false
		}
		outcome, _ := c.ahead.Of(model.UserObject(name))
		return !outcome.Absent
	}
	return slices.ContainsFunc(g.Members, stays) ||
		slices.ContainsFunc(c.table.Users(), func(u *passwd.User) bool { return u.GID == g.GID && stays(u.Name) })
}

// deleteHome plans userdel --remove, and rejects unsafe homes up front. userdel refuses them too, but only after removing
// the account.
func (c *comparison) deleteHome(home string) error {
	found, err := c.lookAtHome(home)
	if err != nil {
		return err
	}
	c.Run("userdel", "--remove", c.name)
	if found.Kind == disk.Missing {
		return nil
	}
	if found.UID != c.have.UID {
		return fmt.Errorf("refusing to remove %s: it belongs to %s; drop remove_home", home, accounts.UserName(found.UID))
	}
	if entry, _ := c.env.Disk.Look(home); entry.Kind == disk.Link { // lookAtHome has already checked for errors
		return fmt.Errorf("refusing to remove %s: it is a link to %s; drop remove_home, and remove the directory with file", home, entry.Target)
	}
	if err := c.env.Disk.Obstacle(home); errors.Is(err, disk.ErrMountPoint) {
		return fmt.Errorf("%w: unmount it, or drop remove_home", err)
	} else if err != nil && c.env.Root {
		c.Obstacles = append(c.Obstacles, err)
	}
	for _, other := range c.table.Users() {
		if other.Name != c.name && disk.IsWithin(path.Clean(other.Home), home) {
			return fmt.Errorf("refusing to remove %s: it holds the home of %s; drop remove_home", home, other.Name)
		}
	}
	if err := c.protectMounts(home); err != nil {
		return err
	}
	c.Causes = append(c.Causes, model.Cause{Kind: model.CauseUnwanted, Object: c.Account, Property: "its home " + home})
	c.Show("-", "home "+home+", with all its files")
	c.Leaves = append(c.Leaves, model.Outcome{Object: model.PathObject(home), Absent: true})
	return c.env.Disk.CheckOutsideState(home, c.env.StateDir, true)
}

// protectMounts refuses to remove a home that contains the source of a declared mount. Undeclared /etc/fstab entries get
// only a note, since they may be pruned later in the run.
func (c *comparison) protectMounts(home string) error {
	for _, m := range c.env.ListMountsFrom(c.ahead, home) {
		if c.Owner != nil && c.Owner(m.Object()) != "" {
			return fmt.Errorf("refusing to remove %s: the next boot would fail to mount %s at %s; declare that mount absent and require it, or drop remove_home", home, m.Source, m.Point)
		}
		c.Note(m.Danger())
	}
	return nil
}

// remove returns the step that prunes a user whom settle created and the manifest no longer declares. It keeps the home,
// and the group unless useradd created it.
func remove(env *kit.Env, db *passwd.Database, left model.Leftover) model.Spec {
	if left.Kind != model.ObjectUser {
		return revoke(env, db, left)
	}
	return (&passwd.Spec{DB: db, Account: left.Object, Decide: prune(env, db, left)}).Drive()
}

func prune(
	env *kit.Env, db *passwd.Database, left model.Leftover,
) func(*passwd.Table, *model.PlannedState, *passwd.Change) error {
	u := &user{env: env, db: db, name: left.Name}
	return func(t *passwd.Table, ahead *model.PlannedState, change *passwd.Change) error {
		switch have := t.User(u.name); {
		case have == nil || have.Remote:
		case !passwd.IsProof(left.Proofs, have.UID):
			change.Keep = "its uid is not the one that settle gave it"
		default:
			madeGroup := slices.ContainsFunc(left.Proofs, func(proof string) bool { return strings.HasSuffix(proof, ownGroup) })
			c := &comparison{user: u, Change: change, table: t, ahead: ahead, have: *have}
			if owned := c.findRemains(); owned != "" {
				change.Keep, change.Closes = "it owns "+owned+", which stays", true
				return nil
			}
			c.isClosed = !passwd.IsSystemUID(have.UID)
			if c.isClosed && c.isCaller() && c.hasHandedOver() {
				change.Keep, change.Closes = "it runs settle, so a later apply removes it", true
				return nil
			}
			if left.Ends && c.waitsForSessions() {
				change.Keep, change.Closes = "its sessions end with this run, so the next apply removes it", true
				return nil
			}
			change.Prepare = func() error { return passwd.NoteLeaver(env, have) }
			for _, group := range t.Memberships(have.Name) {
				change.Traces = append(change.Traces, model.Trace{Object: passwd.Membership(u.name, group), How: model.TraceGone})
			}
			defer c.noteReversal()
			return c.delete(!madeGroup)
		}
		return nil
	}
}
