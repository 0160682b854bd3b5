package dpkg

import (
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/files"
)

// listUnpurged returns the packages that were removed but not purged, except those whose configuration another program or a
// replacement package may still use.
func (db *Database) listUnpurged() []*Package {
	return slices.DeleteFunc(slices.Clone(db.Packages), func(p *Package) bool {
		return p.IsInstalled || db.isStillWritten(p) || slices.ContainsFunc(db.Packages, func(other *Package) bool {
			return other.IsInstalled && other.Source != p.Source && slices.Contains(other.succeeds, p.Name)
		})
	})
}

// isStillWritten reports whether a file in a removed package's /etc directory was written after the removal, as when
// certbot now comes from a snap.
func (db *Database) isStillWritten(p *Package) (isWritten bool) {
	removed := p.unpacked()
	for _, topic := range p.topics {
		if db.hasInstalledHolder("/etc/" + topic) {
			continue
		}
		_ = filepath.WalkDir("/etc/"+topic, func(name string, e fs.DirEntry, _ error) error { // package survey reports read errors
			if d, err := files.ReadDates(name); err == nil && e != nil && !e.IsDir() {
				isWritten = isWritten || d.Written().After(removed)
			}
			return nil
		})
	}
	return isWritten
}

func (db *Database) hasInstalledHolder(name string) bool {
	return slices.ContainsFunc(db.holders[name], func(holder *Package) bool { return holder.IsInstalled })
}

// FindUnpurged returns the removed package that left a path in /etc, or nil. A file written after the removal is still in
// use, and yields nil.
func (db *Database) FindUnpurged(name string, written time.Time) *Package {
	if !strings.HasPrefix(name, "/etc/") {
		return nil
	}
	for _, p := range db.unpurged {
		if !written.After(p.unpacked()) && db.hasLeft(p, name) { // removal rewrites the .list file, so this is the removal time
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
	if db.hasInstalledHolder(at) {
		return at != name && hasWord(strings.Join(removeCommand().FindAllString(p.postrm(), -1), "\n"), name)
	}
	return slices.Contains(db.holders[at], p)
}

var (
	removeCommand = model.Pattern(`\brm .*`)
	// accountRemoval also matches in comments: postrm scripts often keep the account and have the command commented out.
	accountRemoval = model.Pattern(`(\b(deluser|delgroup|userdel|groupdel)\b|(USER|GROUP)\w*=).*`)
)

// FindUnpurgedAccount returns the removed package that left a system user or group, or nil. For a group, home is "".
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
