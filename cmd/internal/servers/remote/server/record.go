package server

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/providers/replace"
)

// record lists the files in a project directory that a controller sent. All others were created by commands. It is stored
// as sent/NAME, so later releases must be able to read it.
type record struct {
	Digest  string         `json:"digest"` // "" during an update
	Entries []bundle.Entry `json:"entries"`
	Applied bool           `json:"applied"` // an apply has used the directory
	// Doubtful lists paths of unknown origin, found in a directory that had no record. Each may be a file since removed
	// from the project, or data created by a command.
	Doubtful []string `json:"doubtful,omitempty"`

	isGuessed bool // the directory has no record, or the record is for other content
}

func (s *Site) readRecord() record {
	var r record
	digest := s.lockedDigest()
	if _, err := os.Lstat(s.Dir); err != nil {
		return r
	}
	if json.Unmarshal(readOrNil(s.place("sent")), &r) != nil || digest != "" && digest != r.Digest {
		return record{Digest: digest, Applied: true, isGuessed: true}
	}
	r.Digest = digest
	return r
}

func (s *Site) writeRecord(r record) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return replace.File(s.place("sent"), text, 0o600)
}

func indexEntries(entries []bundle.Entry) map[string]fs.FileMode {
	types := make(map[string]fs.FileMode, len(entries))
	for _, e := range entries {
		types[e.Name] = e.Type
	}
	return types
}

// listAdded returns the paths in the project directory that no controller sent. It does not descend into such directories.
func (s *Site) listAdded(old record) (added []string) {
	was, is := indexEntries(old.Entries), indexEntries(s.Entries)
	_ = fs.WalkDir(os.DirFS(s.Dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return nil //nolint:nilerr // what cannot be listed is not touched either
		}
		before, wasSent := was[name]
		now, isSent := is[name]
		if wasSent && before == d.Type() || isSent && now == d.Type() {
			return nil
		}
		if added = append(added, name); d.IsDir() {
			return fs.SkipDir
		}
		return nil
	})
	return added
}

// listDoubtful returns the paths in added that a controller may have sent without a record.
func listDoubtful(old record, added []string) []string {
	if old.isGuessed {
		return slices.Clone(added)
	}
	return slices.DeleteFunc(slices.Clone(added), func(name string) bool { return !overlaps(name, old.Doubtful) })
}

// overlaps reports whether the path name equals, contains or is inside any of names.
func overlaps(name string, names []string) bool {
	return slices.ContainsFunc(names, func(other string) bool { return site.IsBelow(name, other) || site.IsBelow(other, name) })
}

// listStale returns the paths of unknown origin that a resource would copy. Copy sources must come from the project, so
// these paths are moved aside. For a directory that contains a source, it returns only the source.
func listStale(doubtful, sources []string) (stale []string) {
	for _, name := range doubtful {
		for _, source := range sources {
			if site.IsBelow(name, source) {
				stale = append(stale, name)
			} else if site.IsBelow(source, name) {
				stale = append(stale, filepath.Clean(source))
			}
		}
	}
	slices.Sort(stale)
	return slices.Compact(stale)
}
