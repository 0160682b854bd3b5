// Package gitindex reads the index of a git checkout, which has the object id and the metadata of each tracked file. It does
// not run git. Start at [Open].
package gitindex

import (
	"bytes"
	"crypto/sha1"
	"crypto/sha256"
	"fmt"
	"hash"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Repository is git's data about one work tree.
type Repository struct {
	gitDir  string
	newHash func() hash.Hash
}

var usesSHA256 = model.Pattern(`(?im)^\s*objectformat\s*=\s*"?sha256`)

// Open returns the repository whose work tree begins at top, or nil if top has no .git.
func Open(top string) *Repository {
	r := &Repository{gitDir: filepath.Join(top, ".git"), newHash: sha1.New}
	info, err := os.Stat(r.gitDir)
	if err != nil {
		return nil
	}
	if info.Mode().IsRegular() { // a linked work tree or a submodule
		r.gitDir = readPath(top, ".git", "gitdir: ")
	}
	config, _ := os.ReadFile(readPath(r.gitDir, "commondir", "") + "/config") // with the wrong hash, no object id matches
	if bytes.Contains(config, []byte("sha256")) && usesSHA256().Match(config) {
		r.newHash = sha256.New
	}
	return r
}

// readPath returns the path that follows prefix in a file of dir, or dir if the file is missing. It does not clean the path,
// because .. may follow a symlink.
func readPath(dir, name, prefix string) string {
	text, _ := os.ReadFile(dir + "/" + name) // a missing file names no path
	path := strings.TrimPrefix(strings.TrimRight(string(text), "\r\n"), prefix)
	if filepath.IsAbs(path) {
		return path
	}
	return dir + "/" + path
}

// NewBlobHash returns a hash that computes the object id of a content with this size.
func (r *Repository) NewBlobHash(size int64) hash.Hash {
	h := r.newHash()
	h.Write(fmt.Appendf(nil, "blob %d\x00", size))
	return h
}

// Index has the regular files of an index, except for those with a conflict, assume-unchanged, skip-worktree or intent-to-add.
type Index struct {
	entries []Entry // sorted by path
	written int64   // nanoseconds since 1970
}

// Entry is one file of an Index.
type Entry struct {
	path   string
	fields []byte // as stored, up to the end of the object id
}

// Stat is the metadata of a file on disk.
type Stat struct {
	Size              int64
	Modified, Changed int64 // nanoseconds since 1970
	Inode             uint64
}

// ReadIndex returns the current index. The result is empty if the index is missing, damaged, split or of an unknown version.
func (r *Repository) ReadIndex() Index {
	f, err := os.Open(r.gitDir + "/index")
	if err != nil {
		return Index{}
	}
	defer f.Close()
	info, err := f.Stat() // git replaces the file by a rename, so this time belongs to this content
	if err != nil {
		return Index{}
	}
	data := make([]byte, info.Size())
	if _, err := io.ReadFull(f, data); err != nil {
		return Index{}
	}
	return Index{decode(data, r.newHash().Size()), info.ModTime().UnixNano()}
}

// Keep returns the index with only the given paths, which are separated by zero bytes and sorted as git lists them.
func (x Index) Keep(paths string) Index {
	kept, rest := make([]Entry, 0, len(x.entries)), x.entries
	for path := range strings.SplitSeq(paths, "\x00") {
		for len(rest) > 0 && rest[0].path < path {
			rest = rest[1:]
		}
		if len(rest) > 0 && rest[0].path == path {
			kept, rest = append(kept, rest[0]), rest[1:]
		}
	}
	return Index{kept, x.written}
}

// Find reports whether the index has a path, which is relative to the top of the work tree. It also returns the object id if
// git has recorded exactly the metadata s. A file that is not older than the index has no id, because a second write within one
// tick of the clock leaves its times unchanged. git calls such an entry racy.
func (x Index) Find(path string, s Stat) (id []byte, isTracked bool) {
	at, isTracked := slices.BinarySearchFunc(x.entries, path, func(e Entry, path string) int { return strings.Compare(e.path, path) })
	if !isTracked {
		return nil, false
	}
	e := x.entries[at]
	s.Inode = uint64(uint32(s.Inode)) // git stores 32 bits
	recorded := Stat{e.number(atSize), e.time(atModified), e.time(atChanged), uint64(e.number(atInode))}
	if s != recorded || s.Size == 0 || max(s.Modified, s.Changed) >= x.written { // git sets the size of a racy entry to 0
		return nil, true
	}
	return e.fields[atID:], true
}
