package files

import (
	"fmt"
	"os/user"
	"strconv"
)

// A backup's index records the account name for each uid and gid, because the id may belong to another account at restore
// time. Such a line applies to the lines after it.
const (
	holderFormat = "%s %d %q\n" // kind, id, name

	kindUser  = "user"
	kindGroup = "group"
)

// account is a uid or a gid.
type account struct {
	kind string
	id   uint32
}

// findName returns the name of the user or group that currently has the id, or "".
func (a account) findName() string {
	id := strconv.FormatUint(uint64(a.id), 10)
	if a.kind == kindUser {
		if u, err := user.LookupId(id); err == nil {
			return u.Username
		}
	} else if g, err := user.LookupGroupId(id); err == nil {
		return g.Name
	}
	return ""
}

// findID returns the current id of the named user or group.
func findID(kind, name string) (uint32, bool) {
	var text string
	if kind == kindUser {
		if u, err := user.Lookup(name); err == nil {
			text = u.Uid
		}
	} else if g, err := user.LookupGroup(name); err == nil {
		text = g.Gid
	}
	id, err := strconv.ParseUint(text, 10, 32)
	return uint32(id), err == nil
}

// indexLines are lines for the index of a backup.
type indexLines struct {
	text  []byte
	named map[account]bool
}

// name appends a line with the account's name, once per id.
func (l *indexLines) name(a account) {
	if l.named == nil {
		l.named = map[account]bool{}
	}
	if a.id != 0 && !l.named[a] {
		l.text, l.named[a] = fmt.Appendf(l.text, holderFormat, a.kind, a.id, a.findName()), true
	}
}

// Holder is the user or group that had an id when a backup was made.
type Holder struct {
	account
	name    string // "" for an id without an account
	isKnown bool   // the index has a line for it
}

// Follow returns the account's current id, for restoring ownership. It returns an objection instead if the account no
// longer exists, or if a then unused id now belongs to an account. If the index has no name for the id, it
// returns the stored id.
func (h Holder) Follow() (id uint32, objection string) {
	if !h.isKnown {
		return h.id, ""
	}
	now := h.findName()
	switch {
	case now == h.name:
		return h.id, ""
	case h.name == "":
		return 0, fmt.Sprintf("its id %d is that of the %s %s now", h.id, h.kind, now)
	}
	if id, ok := findID(h.kind, h.name); ok {
		return id, ""
	}
	return 0, fmt.Sprintf("the %s %s is gone", h.kind, h.name)
}
