package passwd

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

func (db *Database) reserve(id model.Object, isDeclared bool) {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	db.reserved[id] = db.reserved[id] || isDeclared
}

// SpareUID returns the uid that useradd will give to a new user without --system. The
// flags keep it from taking one that the manifest declares for a later user.
func (db *Database) SpareUID(t *Table) (uid uint32, flags []string) {
	return db.spare("uid", findNext(&t.users, "UID"))
}

// SpareGID returns the same flags for a new group. useradd prefers the uid for the user's own
// group; uid is nil for groupadd.
func (db *Database) SpareGID(t *Table, uid *uint32) []string {
	next := findNext(&t.groups, "GID")
	if uid != nil && t.GroupOf(*uid) == nil {
		next = *uid
	}
	_, flags := db.spare("gid", next)
	return flags
}

// spare returns the first id from next on that is not reserved, and the flags that start there.
func (db *Database) spare(kind string, next uint32) (id uint32, flags []string) {
	db.mutex.Lock()
	defer db.mutex.Unlock()
	for id = next; db.reserved[model.Object{Kind: kind, Name: FormatID(id)}]; {
		id++
	}
	if id != next {
		flags = []string{"--key", strings.ToUpper(kind) + "_MIN=" + FormatID(id)}
	}
	return id, flags
}

// findNext returns the id after the highest one in the range that login.defs has for UID or GID.
func findNext[T User | Group](entries *index[T], kind string) uint32 {
	settings := readSettings("/etc/login.defs", " \t")
	next, ok := ParseID(settings[kind+"_MIN"])
	if !ok {
		next = 1000
	}
	last, ok := ParseID(settings[kind+"_MAX"])
	if !ok {
		last = 60000
	}
	for id := range entries.byID {
		if id <= last {
			next = max(next, id+1)
		}
	}
	return next
}
