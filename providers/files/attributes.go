//go:build linux || darwin

package files

import (
	"fmt"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"golang.org/x/sys/unix"
)

// Adjust sets the owner, group and mode of a path where they are not nil. It does
// not follow a link, and a link has no mode.
func Adjust(path string, mode, uid, gid *uint32) error {
	return changeEntry(path, func(p *parent, i *entry, base string) error {
		if err := p.set(i, base, mode, uid, gid); err != nil {
			return p.describe("change", base, err)
		}
		return nil
	})
}

// changeEntry opens path without following a symlink, and calls change. It refuses a hard link that another user may have made.
func changeEntry(path string, change func(p *parent, i *entry, base string) error) error {
	p, base, err := openParent(path)
	if err != nil {
		return err
	}
	defer p.close()
	i, err := openEntry(p.fd, base)
	if err != nil {
		return fail("look at", path, err)
	}
	defer i.close()
	if p.hasForeignNames(&i.stat) {
		return fail("change", path, errForeignNames)
	}
	return change(p, i, base)
}

// setAttributes sets the owner, group and mode of a new entry where n has them.
func (p *parent) setAttributes(made *newEntry, name string, n *disk.NewFile) error {
	i, err := openEntry(p.fd, name)
	if err != nil {
		return err
	}
	defer i.close()
	if !made.is(&i.stat) {
		return fmt.Errorf("another process has replaced %s", p.join(name))
	}
	if n.Mode == nil && made.added != 0 {
		if err := i.chmod(p.fd, name, uint32(i.stat.Mode)&permissions&^made.added); err != nil {
			return err
		}
	}
	return p.set(i, name, n.Mode, n.UID, n.GID)
}

// set changes the attributes that differ. The owner goes first, because the kernel
// clears setuid when the owner changes.
func (p *parent) set(i *entry, name string, mode, uid, gid *uint32) error {
	toUID, toGID := -1, -1
	if uid != nil && *uid != i.stat.Uid {
		toUID = int(*uid)
	}
	if gid != nil && *gid != i.stat.Gid {
		toGID = int(*gid)
	}
	chowned := toUID >= 0 || toGID >= 0
	if chowned {
		if err := i.chown(p.fd, name, toUID, toGID); err != nil {
			if cause := MayGive(uid, gid); cause != nil {
				return cause
			}
			return fmt.Errorf("give it to %s: %w", ids(toUID, toGID), err)
		}
	}
	isLink := kind(&i.stat) == disk.Link
	if mode == nil || isLink || !chowned && *mode == uint32(i.stat.Mode)&permissions {
		return nil
	}
	if err := i.chmod(p.fd, name, *mode); err != nil {
		return fmt.Errorf("set mode %04o: %w", *mode, err)
	}
	if now, err := p.stat(name); err == nil && uint32(now.Mode)&permissions != *mode {
		return fmt.Errorf("set mode %04o: the system makes it %04o", *mode, now.Mode&permissions)
	}
	return nil
}

// MayGive returns an error when settle lacks the right to give a file to this user and
// group. nil stands for the user or group that the file has anyway.
func MayGive(uid, gid *uint32) error {
	if hasChownRight() {
		return nil
	}
	if uid != nil && int(*uid) != unix.Geteuid() {
		return model.NotPermitted(fmt.Errorf("only root can give files to another user (uid %d)", *uid))
	}
	if gid == nil || int(*gid) == unix.Getegid() {
		return nil
	}
	if groups, err := unix.Getgroups(); err != nil || slices.Contains(groups, int(*gid)) {
		return nil // without the groups, only the kernel can tell
	}
	return model.NotPermitted(fmt.Errorf("only root can give files to a group that the user is not in (gid %d)", *gid))
}

func ids(uid, gid int) string {
	switch {
	case gid < 0:
		return fmt.Sprintf("uid %d", uid)
	case uid < 0:
		return fmt.Sprintf("gid %d", gid)
	}
	return fmt.Sprintf("uid %d and gid %d", uid, gid)
}
