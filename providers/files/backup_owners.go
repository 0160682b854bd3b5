package files

import (
	"fmt"
	"os/user"
	"strconv"
)

// The index names the account of each id, because the id may have another holder by the time of a
// restoration. Such a line counts for the lines after it. settle 0.3 passes over it.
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

// findName returns the name of the account that holds the id now, or "".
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

// findID returns the id that a name has now.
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

// name adds the holder of an id, once.
func (l *indexLines) name(a account) {
	if l.named == nil {
		l.named = map[account]bool{}
	}
	if a.id != 0 && !l.named[a] {
		l.text, l.named[a] = fmt.Appendf(l.text, holderFormat, a.kind, a.id, a.findName()), true
	}
}

// Holder is the account that an id stood for when a backup was made.
type Holder struct {
	account
	name    string // "" for an id without an account
	isKnown bool   // the index has a line for it
}

// Follow returns the id that the holder has now. Otherwise it returns why the former id must not get a file: its
// account is gone, or the id had none and has one now. A backup of settle 0.3 knows only the id.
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
