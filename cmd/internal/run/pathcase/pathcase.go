// Package pathcase finds the spelling under which a disk lists a path. A Mac's disk ignores case and Unicode normalization, so
// several names lead to one directory entry. Pruning compares the results of [Speller.Respell], so that it does not remove a
// declared file under another of its names.
package pathcase

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"unicode"
)

// Speller caches the spellings of existing paths. It is safe for concurrent use.
type Speller struct {
	root fs.FS

	mu          sync.Mutex
	spelled     map[string]string   // results for paths that exist
	listed      map[string][]string // sorted names, by directory
	matchesCase map[string]bool     // directories that are known to be case-sensitive
}

// New returns a Speller for the file system whose root directory is root.
func New(root fs.FS) *Speller {
	return &Speller{root: root, spelled: map[string]string{}, listed: map[string][]string{}, matchesCase: map[string]bool{}}
}

// Respell returns an absolute path with each element spelled as its directory lists it. An element that is missing, or whose
// directory cannot be read, stays as it is. A hard link is an entry of its own, so it keeps its name too.
func (s *Speller) Respell(name string) string {
	if !path.IsAbs(name) || name == "/" {
		return name
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return "/" + s.respell(path.Clean(name)[1:])
}

// respell implements Respell for a path relative to the root.
func (s *Speller) respell(name string) string {
	if name == "." {
		return name
	}
	if spelled, ok := s.spelled[name]; ok {
		return spelled
	}
	dir, base := s.respell(path.Dir(name)), path.Base(name)
	if !s.hasOneSpelling(dir, base) {
		info, err := fs.Lstat(s.root, name)
		if err != nil {
			return path.Join(dir, base) // not cached, because the run may create it under another spelling
		}
		base = s.findEntry(dir, base, info)
	}
	s.spelled[name] = path.Join(dir, base)
	return s.spelled[name]
}

// hasOneSpelling reports whether base is known to be the only name of its entry. This saves listing a case-sensitive directory.
func (s *Speller) hasOneSpelling(dir, base string) bool {
	return isASCII(base) && (s.matchesCase[dir] || changeCase(base) == base)
}

// findEntry returns the name under which dir lists its existing entry base, which info describes.
func (s *Speller) findEntry(dir, base string, info fs.FileInfo) string {
	if _, isListed := slices.BinarySearch(s.listed[dir], base); isListed {
		return base
	}
	if _, err := fs.Lstat(s.root, path.Join(dir, changeCase(base))); isASCII(base) && errors.Is(err, fs.ErrNotExist) {
		s.matchesCase[dir] = true
		return base
	}
	names := s.list(dir)
	if slices.Contains(names, base) {
		return base
	}
	// Compare names before inodes: hard links share an inode, and FUSE may give each spelling its own.
	if i := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, base) }); i >= 0 {
		return names[i]
	}
	for _, name := range names { // the names differ in their Unicode normalization
		if isASCII(name) {
			continue
		}
		if other, err := fs.Lstat(s.root, path.Join(dir, name)); err == nil && os.SameFile(info, other) {
			return name
		}
	}
	return base
}

// list reads the names in a directory, and caches them.
func (s *Speller) list(dir string) []string {
	entries, _ := fs.ReadDir(s.root, dir) // in an unreadable directory, names stay as they are
	names := make([]string, len(entries))
	for i, entry := range entries {
		names[i] = entry.Name()
	}
	s.listed[dir] = names
	return names
}

// changeCase returns name in another case, or name itself if it has no letter.
func changeCase(name string) string {
	if upper := strings.ToUpper(name); upper != name {
		return upper
	}
	return strings.ToLower(name)
}

func isASCII(name string) bool {
	return !strings.ContainsFunc(name, func(r rune) bool { return r > unicode.MaxASCII })
}
