package user

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// JudgeEntry returns a function that file resources call to detect that an owner, group and mode would break an account's
// key logins. It returns a warning, or "".
func JudgeEntry(env *kit.Env, db *passwd.Database) func(ctx context.Context, at, owner, group string, mode uint32) string {
	return func(ctx context.Context, at, owner, group string, mode uint32) string {
		table, change, err := db.Inspect(ctx)
		if err != nil { // unreadable accounts must not fail a file resource
			return ""
		}
		for _, u := range table.Users() {
			keys := path.Join(u.Home, keyDirectory, keyFile)
			if !disk.IsWithin(keys, at) {
				continue
			}
			c := &comparison{user: &user{env: env, db: db, name: u.Name}, Change: change, table: table, have: *u}
			if fault := c.findFaultOfEntry(at, keys, directory{owner, group, mode}); fault != "" {
				return fmt.Sprintf("this ends the logins of %s by key: %s", u.Name, fault)
			}
		}
		return ""
	}
}

// ListKeyFiles returns a function that lists each local account's ~/.ssh/authorized_keys.
func ListKeyFiles(db *passwd.Database) func(context.Context) []string {
	return func(ctx context.Context) (files []string) {
		table, _, err := db.Inspect(ctx)
		if err != nil {
			return nil
		}
		for _, u := range table.Users() {
			files = append(files, path.Join(u.Home, keyDirectory, keyFile))
		}
		return files
	}
}

// findFaultOfEntry returns why sshd would ignore the file keys if at (that file or a parent directory) had the attributes
// d, or "".
func (c *comparison) findFaultOfEntry(at, keys string, d directory) string {
	const readToEnter = 2
	found, _ := c.env.Disk.Look(keys) // may fail in a plan without root
	sshd := c.readSSHD()
	if at != keys && found.Size == 0 || !slices.Contains(sshd.KeyFilesOf(c.name, c.have.Home, c.have.UID), keys) {
		return ""
	}
	if uid, isNumber := passwd.ParseID(d.owner); isNumber && c.hasUID(uid) {
		d.owner = c.name
	}
	if gid, isNumber := passwd.ParseID(d.group); isNumber {
		d.group = c.table.GroupName(gid)
	}
	access := d
	if at == keys {
		access.mode >>= readToEnter
	}
	if !c.hasUID(0) && !c.mayEnter(access) && !hasAccessList(at) {
		return fmt.Sprintf("sshd reads them as that user, who has no access to %s (owner %s, mode %s); correct owner or mode", at, nameOwner(d), formatMode(d.mode))
	}
	if !sshd.StrictModes || !disk.IsWithin(at, path.Clean(c.have.Home)) {
		return ""
	}
	return c.findStrictFault(at, d)
}

// findStrictFault returns why StrictModes rejects a file or directory in the home, or "".
func (c *comparison) findStrictFault(at string, d directory) string {
	const group, others = 0o020, 0o002
	switch {
	case !slices.Contains([]string{c.name, "root", "0"}, d.owner):
		return fmt.Sprintf("sshd ignores them while %s belongs to %s; set owner: %s", at, nameOwner(d), c.name)
	case d.mode&others != 0, d.mode&group != 0 && !c.isTrustedGroup(d.group):
		return fmt.Sprintf("sshd ignores them while others may write to %s; set mode: \"%s\"", at, formatMode(d.mode&^(group|others)))
	}
	return ""
}
