package user

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/accounts"
	"github.com/settle-cm/settle/resources/internal/sshkeys"
	"github.com/settle-cm/settle/resources/servers/login/sshd"
	"github.com/settle-cm/settle/resources/servers/passwd"
)

// checkAccess adds an unmet difference if sshd would not accept the declared keys, or would also accept undeclared keys.
func (c *comparison) checkAccess(home string) {
	if c.locked != nil && *c.locked { // a locked account should accept no key
		return
	}
	server, own := c.readSSHD(), path.Join(home, keyDirectory, keyFile)
	files := server.KeyFilesOf(c.name, home, c.have.UID)
	for _, file := range files {
		if file != own {
			c.checkOtherKeys(file, disk.IsWithin(file, home))
		}
	}
	if len(c.keys) == 0 {
		return
	}
	if server.Excludes != "" { // only a note: a later resource may allow the user
		c.Note(fmt.Sprintf("no key opens the account while %s in sshd_config keeps %s out, "+
			"unless this run changes that", server.Excludes, c.name))
	}
	if slices.Contains(files, own) {
		if fault := c.findFaultOfHome(home, server); fault != "" {
			c.addUnmet(fault)
		}
	} else if !server.Varies && !slices.ContainsFunc(files, c.containsKeys) {
		c.addUnmet(fmt.Sprintf("sshd does not read %s: its AuthorizedKeysFile is %s; declare the keys there with file", own, strings.Join(server.KeyFiles, " ")))
	}
	c.checkExpiry()
}

// readSSHD returns sshd's settings for the user. If the plan changes /etc/ssh, they are marked as uncertain.
func (c *comparison) readSSHD() sshd.Settings {
	var groups []string
	if !c.have.Remote { // a directory user's groups are not all known locally
		groups = c.listGroups()
	}
	server := c.SSHD(c.name, groups)
	if c.ahead.ChangesBelow("/etc/ssh") {
		server.Varies, server.Excludes = true, ""
	}
	return server
}

// listGroups returns the user's current and declared groups.
func (c *comparison) listGroups() []string {
	return slices.Concat([]string{c.primaryGroup()}, c.groups, c.table.Memberships(c.name))
}

// containsKeys reports whether file contains all declared keys, or is managed by a resource that may add them.
func (c *comparison) containsKeys(file string) bool {
	f, _ := c.env.ReadFile(nil, file) // an unreadable file has no keys
	return c.isDeclaredFile(file) || len(sshkeys.Without(c.keys, sshkeys.Lines(f.Text))) == 0
}

func (c *comparison) isDeclaredFile(file string) bool {
	return c.Owner != nil && c.Owner(model.PathObject(file)) != ""
}

// findFaultOfHome returns why the home's permissions make sshd ignore its keys, or "".
func (c *comparison) findFaultOfHome(home string, server sshd.Settings) string {
	fault := c.findClosedWay(home)
	if fault == "" && server.StrictModes {
		return c.findDistrust(home)
	}
	return fault
}

func (c *comparison) addUnmet(text string) { c.Unmet = append(c.Unmet, text) }

// checkOtherKeys reports undeclared keys in another file that sshd reads. The file is kept, since it may contain a
// hosting provider's key. A file outside the home is the admin's, and gets only a note.
func (c *comparison) checkOtherKeys(file string, isInHome bool) {
	found, err := c.env.Disk.Look(file)
	if err != nil || found.Kind == disk.Missing || path.Base(found.Target) == keyFile || c.isDeclaredFile(file) {
		return
	}
	f, err := c.env.ReadFile(nil, file)
	lines := slices.DeleteFunc(sshkeys.Lines(f.Text), func(line string) bool {
		_, err := sshkeys.Describe(line)
		return err != nil
	})
	others := model.ListPaths(sshkeys.Without(lines, c.keys))
	if err != nil {
		others = "keys that settle cannot read"
	}
	switch text := fmt.Sprintf("sshd also accepts the keys in %s (%s): add them to ssh_keys, or remove the file", file, others); {
	case others == "":
	case isInHome:
		c.addUnmet(text)
	default:
		c.Note(text)
	}
}

// directory is a directory's owner, group and mode after this run. owner and group are names or numeric ids.
type directory struct {
	owner, group string
	mode         uint32
}

// foreseeDirectory returns a directory's attributes, overridden by any that a file resource declares.
func (c *comparison) foreseeDirectory(at string, isHome bool) (d directory, ok bool) {
	found, err := c.lookAtHome(at)
	switch {
	case err == nil && found.Kind == disk.Directory:
		d = directory{passwd.FormatID(found.UID), c.table.GroupName(found.GID), found.Mode}
	case err == nil && isHome && c.Action == model.ActionCreate:
		d = directory{c.name, c.primaryGroup(), passwd.ReadDefaults().HomeMode}
	default:
		return d, false
	}
	declared, _ := c.db.DeclaredDirectory(at)
	if c.isAsFound {
		declared = passwd.Directory{}
	}
	d.owner, d.group = cmp.Or(declared.Owner, d.owner), cmp.Or(declared.Group, d.group)
	if declared.Mode != nil {
		d.mode = *declared.Mode
	} else if declared.Change != nil {
		d.mode = declared.Change(d.mode)
	}
	if uid, isNumber := passwd.ParseID(d.owner); isNumber && c.hasUID(uid) {
		d.owner = c.name
	}
	return d, true
}

// hasUID reports whether files with this owner will belong to the user.
func (c *comparison) hasUID(uid uint32) bool {
	next := cmp.Or(c.uid, c.formerUID)
	return next != nil && *next == uid || c.Action != model.ActionCreate && c.have.UID == uid
}

// findClosedWay returns a message if the user cannot enter the home or a parent directory. sshd reads the keys as that
// user.
func (c *comparison) findClosedWay(home string) string {
	for at := home; at != path.Dir(at) && !c.hasUID(0); at = path.Dir(at) {
		if d, ok := c.foreseeDirectory(at, at == home); ok && !c.mayEnter(d) && !hasAccessList(at) {
			return fmt.Sprintf("sshd cannot read the keys: %s may not enter %s (owner %s, mode %s); set its owner or mode with file", c.name, at, nameOwner(d), formatMode(d.mode))
		}
	}
	return ""
}

func (c *comparison) mayEnter(d directory) bool {
	const owner, group, others = 0o100, 0o010, 0o001
	switch {
	case d.owner == c.name:
		return d.mode&owner != 0
	case d.mode&others != 0:
		return true
	}
	return d.mode&group != 0 && (slices.Contains(c.listGroups(), d.group) || c.have.Remote) // a directory user's groups are not all known locally
}

// findDistrust returns a message if the home's owner or mode violates sshd's StrictModes.
func (c *comparison) findDistrust(home string) string {
	const group, others = 0o020, 0o002
	switch d, ok := c.foreseeDirectory(home, true); {
	case !ok:
	case d.owner != c.name && d.owner != "root" && d.owner != "0":
		return fmt.Sprintf("sshd ignores the keys: %s belongs to %s; give it to %s or root with file", home, nameOwner(d), c.name)
	case d.mode&others != 0, d.mode&group != 0 && !c.isTrustedGroup(d.group):
		return fmt.Sprintf("sshd ignores the keys: others may write to %s (mode %s); set mode: \"%s\" with file", home, formatMode(d.mode), formatMode(d.mode&^(group|others)))
	}
	return ""
}

// isTrustedGroup reports whether sshd tolerates a home that is writable by this group. Only Debian-based builds do, and
// only if the group has no other member.
func (c *comparison) isTrustedGroup(name string) bool {
	_, err := os.Stat("/etc/debian_version")
	g := c.table.Group(name)
	return err == nil && name == c.primaryGroup() && (g == nil || !c.isShared(g))
}

// checkExpiry adds an unmet difference if account or password expiry blocks ssh logins.
func (c *comparison) checkExpiry() {
	if c.isExpired() && c.locked == nil {
		c.addUnmet("the account has expired, so no key opens it: set locked to true or false")
	}
	hasPassword := strings.Trim(cmp.Or(c.password, c.have.Password), "!*") != ""
	if hasPassword || c.have.PasswordEnds() == 0 || c.wantsLock() || c.changes("password_max_days") { // warnOfAgeing covers a changed maximum age
		return
	}
	advice := "; set password_max_days: -1"
	if int64(c.have.PasswordEnds()) < today() {
		c.addUnmet("the account has no password, and each login demands that it is changed" + advice)
	} else {
		c.Note("the account has no password, but is locked out when its password age runs out" + advice)
	}
}

func nameOwner(d directory) string {
	if uid, isNumber := passwd.ParseID(d.owner); isNumber {
		return accounts.UserName(uid)
	}
	return d.owner
}

func formatMode(mode uint32) string { return fmt.Sprintf("%04o", mode) }
