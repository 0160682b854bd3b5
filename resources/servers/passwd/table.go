// Package passwd reads and changes accounts, mainly for the `user` and `group` types. It reads /etc/passwd, /etc/group and
// /etc/shadow, runs getent for "remote" accounts from a directory service such as LDAP, and runs programs such as useradd.
// Start at [Database] and [Spec].
//
// The "caller" is the user who runs settle through sudo or doas. A "leaver" is a user who was removed from the manifest.
package passwd

import (
	"slices"
	"strconv"
	"strings"

	"github.com/settle-cm/settle/model"
)

// User is one account.
type User struct {
	Name     string
	UID, GID uint32
	Comment  string
	Home     string
	Shell    string
	Password string // the field of /etc/shadow: a hash, "*" or "", with "!" in front when it is locked
	Expires  int    // expiry in days since 1970, or Never
	Remote   bool   // from a directory service

	PasswordSet int // day of the last password change; 0 forces a change; Never if unset
	Ageing      Ageing
}

// Ageing has the password ageing fields of /etc/shadow, in days. An empty field is Never.
type Ageing [4]int

// The fields of Ageing, in the order of /etc/shadow.
const (
	MinDays = iota
	MaxDays
	WarnDays
	InactiveDays
)

// NoLimits is the Ageing with all fields unset.
var NoLimits = Ageing{Never, Never, Never, Never}

// PasswordEnds returns the last day on which the password is valid, or 0 if it does not expire.
func (u *User) PasswordEnds() int {
	if age := u.Ageing[MaxDays]; u.PasswordSet > 0 && age >= 0 && age < noAgeing {
		return u.PasswordSet + age
	}
	return 0
}

// noAgeing is the maximum password age from which the system's programs treat it as unlimited.
const noAgeing = 10000

// Never is User.Expires of an account that does not expire.
const Never = -1

// Group is a Unix group.
type Group struct {
	Name    string
	GID     uint32
	Members []string
	Remote  bool // from a directory service
}

// Table is an immutable snapshot of the accounts, shared between resources.
type Table struct {
	// ShadowErr is the error from reading /etc/shadow. If it is set, passwords and expiry dates are unknown.
	ShadowErr error

	users        index[User]
	groups       index[Group]
	memberships  map[string][]string // the names of local groups, by member
	remoteUsers  map[string]*User    // by queried name; nil if not found
	remoteGroups map[string]*Group
}

// index stores entries in file order. For duplicate names or ids, the first entry wins.
type index[T User | Group] struct {
	all    []*T
	byName map[string]*T
	byID   map[uint32]*T
}

func (x *index[T]) add(name string, id uint32, entry *T) {
	if x.byName == nil {
		x.byName, x.byID = map[string]*T{}, map[uint32]*T{}
	}
	if x.byName[name] != nil {
		return
	}
	x.all, x.byName[name] = append(x.all, entry), entry
	if x.byID[id] == nil {
		x.byID[id] = entry
	}
}

// Parse returns the table for the contents of /etc/passwd, /etc/group and /etc/shadow.
func Parse(passwd, group, shadow string) *Table {
	t := &Table{memberships: map[string][]string{}}
	for _, u := range parseUsers(passwd) {
		t.users.add(u.Name, u.UID, u)
	}
	for _, g := range parseGroups(group) {
		t.groups.add(g.Name, g.GID, g)
		for _, member := range g.Members {
			t.memberships[member] = append(t.memberships[member], g.Name)
		}
	}
	for _, f := range slices.Backward(records(shadow, 8)) {
		if u := t.users.byName[f[0]]; u != nil {
			u.Password, u.Expires = f[1], Never
			if day, err := strconv.Atoi(f[7]); err == nil {
				u.Expires = day
			}
			u.PasswordSet, u.Ageing = Never, NoLimits
			if day, err := strconv.Atoi(f[2]); err == nil {
				u.PasswordSet = day
			}
			for i, field := range f[3:7] {
				if days, err := strconv.Atoi(field); err == nil {
					u.Ageing[i] = days
				}
			}
		}
	}
	return t
}

// records splits text into colon-separated records. It skips comments, lines with too few fields, and NIS lines starting
// with + or -.
func records(text string, fields int) (list [][]string) {
	for line := range strings.SplitSeq(text, "\n") {
		if f := strings.Split(line, ":"); len(f) >= fields && !strings.ContainsAny(line[:1], "#+-") {
			list = append(list, f)
		}
	}
	return list
}

func parseUsers(text string) (users []*User) {
	for _, f := range records(text, 7) {
		uid, hasUID := ParseID(f[2])
		gid, hasGID := ParseID(f[3])
		if hasUID && hasGID {
			users = append(users, &User{Name: f[0], Password: f[1], UID: uid, GID: gid, Comment: f[4], Home: f[5], Shell: f[6], Expires: Never, Ageing: NoLimits})
		}
	}
	return users
}

func parseGroups(text string) (groups []*Group) {
	for _, f := range records(text, 4) {
		if gid, ok := ParseID(f[2]); ok {
			groups = append(groups, &Group{Name: f[0], GID: gid, Members: strings.FieldsFunc(f[3], func(r rune) bool { return r == ',' })})
		}
	}
	return groups
}

// ParseID parses a uid or gid.
func ParseID(text string) (uint32, bool) {
	id, err := strconv.ParseUint(text, 10, 32)
	return uint32(id), err == nil
}

// FormatID formats a uid or gid.
func FormatID(id uint32) string { return strconv.FormatUint(uint64(id), 10) }

// User returns the user with the given name, or nil.
func (t *Table) User(name string) *User {
	if u := t.users.byName[name]; u != nil {
		return u
	}
	return t.remoteUsers[name]
}

// Group returns the group with the given name or gid, or nil.
func (t *Table) Group(name string) *Group {
	if g := t.localGroup(name); g != nil {
		return g
	}
	return t.remoteGroups[name]
}

func (t *Table) localGroup(name string) *Group {
	if g := t.groups.byName[name]; g != nil {
		return g
	}
	if gid, ok := ParseID(name); ok {
		return t.groups.byID[gid]
	}
	return nil
}

func (t *Table) has(account model.Object) bool {
	if account.Kind == model.ObjectUser {
		return t.User(account.Name) != nil
	}
	return t.Group(account.Name) != nil
}

// UserOf returns the local user with a uid, or nil.
func (t *Table) UserOf(uid uint32) *User { return t.users.byID[uid] }

// GroupOf returns the local group with a gid, or nil.
func (t *Table) GroupOf(gid uint32) *Group { return t.groups.byID[gid] }

// GroupName returns the name of a local group, or its gid as text.
func (t *Table) GroupName(gid uint32) string {
	if g := t.GroupOf(gid); g != nil {
		return g.Name
	}
	return FormatID(gid)
}

// Groups returns the local groups. The caller must not change the list.
func (t *Table) Groups() []*Group { return t.groups.all }

// Users returns the local users. The caller must not change the list.
func (t *Table) Users() []*User { return t.users.all }

// Memberships returns the local groups that list a user as a member. The caller must not
// change the list.
func (t *Table) Memberships(user string) []string { return t.memberships[user] }
