package dpkg

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
)

// listUnpurged returns the removed packages whose configuration is left. It leaves out those with a successor, which may read the same files.
func (db *Database) listUnpurged() []*Package {
	return slices.DeleteFunc(slices.Clone(db.Packages), func(p *Package) bool {
		return p.IsInstalled || slices.ContainsFunc(db.Packages, func(other *Package) bool {
			return other.IsInstalled && other.Source != p.Source && slices.Contains(other.succeeds, p.Name)
		})
	})
}

// FindUnpurged returns the removed package that has left a path in /etc behind, or nil. What was written after the removal is still in use.
func (db *Database) FindUnpurged(name string, written time.Time) *Package {
	if !strings.HasPrefix(name, "/etc/") {
		return nil
	}
	for _, p := range db.unpurged {
		if !written.After(p.unpacked()) && db.hasLeft(p, name) { // a removal writes the list of files anew
			return p
		}
	}
	return nil
}

func (db *Database) hasLeft(p *Package, name string) bool {
	if owner := db.Conffiles[name].Package; owner != nil {
		return owner == p
	}
	at := name
	for db.holders[at] == nil && at != "/etc" {
		at = path.Dir(at)
	}
	if slices.ContainsFunc(db.holders[at], func(holder *Package) bool { return holder.IsInstalled }) {
		return at != name && hasWord(strings.Join(removeCommand().FindAllString(p.postrm(), -1), "\n"), name)
	}
	return slices.Contains(db.holders[at], p)
}

var (
	removeCommand = model.Pattern(`\brm .*`)
	// Scripts often keep the account at a purge, and have the command only as a comment.
	accountRemoval = model.Pattern(`(\b(deluser|delgroup|userdel|groupdel)\b|(USER|GROUP)\w*=).*`)
)

// FindUnpurgedAccount returns the removed package that has left a system account behind, or nil. A group has no home.
func (db *Database) FindUnpurgedAccount(name, home string) *Package {
	for _, p := range db.unpurged {
		isHome := strings.Count(home, "/") > 2 && hasWord(p.postrm(), home)
		if isHome || hasWord(strings.Join(accountRemoval().FindAllString(p.postrm(), -1), "\n"), name) {
			return p
		}
	}
	return nil
}

func hasWord(script, word string) bool {
	isBreak := func(r rune) bool { return strings.ContainsRune(" \t\n\"'=;<>(){}", r) }
	return strings.Contains(script, word) && slices.Contains(strings.FieldsFunc(script, isBreak), word)
}
