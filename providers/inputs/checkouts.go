package inputs

import (
	"context"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/settle-cm/settle/providers/inputs/internal/gitindex"
)

// Reading git's index and running git takes some milliseconds. So a run first reads minIndexedBytes from a checkout's files,
// where opening a file counts as openBytes. A run after the edit of a few files then does not pay for the index.
const (
	minIndexedBytes = 1 << 20
	openBytes       = 4 << 10
)

// checkouts finds the git checkout of each file. It is safe for concurrent use.
type checkouts struct {
	listUnfiltered func(ctx context.Context, top string) string // Memory.ListUnfiltered

	mu    sync.Mutex
	byDir map[string]*checkout // by absolute path; nil outside git
}

// checkout is a work tree of git. A run reads its index at most once: an outdated index only matches fewer files.
type checkout struct {
	*gitindex.Repository
	prefix string       // the top of the work tree, with a final slash
	wanted atomic.Int64 // the bytes of the files whose stamps did not match

	tracked, unfiltered func() gitindex.Index
	hasTracked          atomic.Bool // a tracked file was wanted, so only unfiltered has to be searched
}

// openCheckouts returns the checkouts of this run, or nil if it does not use git.
func (m *Memory) openCheckouts() *checkouts {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.checkouts == nil && m.ListUnfiltered != nil {
		m.checkouts = &checkouts{listUnfiltered: m.ListUnfiltered, byDir: map[string]*checkout{}}
	}
	return m.checkouts
}

// find returns the innermost checkout that contains dir, or nil. listed has the entries of the directories that the walk
// has read. c may be nil.
func (c *checkouts) find(ctx context.Context, dir string, listed map[string][]fs.DirEntry) *checkout {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.findLocked(ctx, dir, listed)
}

func (c *checkouts) findLocked(ctx context.Context, dir string, listed map[string][]fs.DirEntry) *checkout {
	found, isKnown := c.byDir[dir]
	if isKnown {
		return found
	}
	if repository := openRepository(dir, listed[dir]); repository != nil {
		found = &checkout{Repository: repository, prefix: strings.TrimSuffix(dir, "/") + "/", tracked: sync.OnceValue(repository.ReadIndex)}
		found.unfiltered = sync.OnceValue(func() gitindex.Index { return found.tracked().Keep(c.listUnfiltered(ctx, dir)) })
	} else if parent := filepath.Dir(dir); parent != dir {
		found = c.findLocked(ctx, parent, listed)
	}
	c.byDir[dir] = found
	return found
}

// openRepository is like gitindex.Open, but needs no system call if the entries of dir are known, and lack .git.
func openRepository(dir string, entries []fs.DirEntry) *gitindex.Repository {
	if entries != nil && !slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == ".git" }) {
		return nil
	}
	return gitindex.Open(dir)
}

// findID returns the object id that git has recorded for the file at an absolute path with exactly this stamp, or nil.
// mayMatchLater is false if the index will not identify the file in a later run either. c may be nil.
func (c *checkout) findID(path string, s stamp) (id []byte, mayMatchLater bool) {
	if c == nil || s == (stamp{}) {
		return nil, false
	}
	if c.wanted.Add(s.size+openBytes) < minIndexedBytes {
		return nil, true
	}
	name := strings.TrimPrefix(path, c.prefix)
	stat := gitindex.Stat{Size: s.size, Modified: s.modified, Changed: s.changed, Inode: s.inode}
	if !c.hasTracked.Load() { // git does not run for untracked files, such as the outputs of a build
		if _, isTracked := c.tracked().Find(name, stat); !isTracked {
			return nil, false
		}
		c.hasTracked.Store(true)
	}
	return c.unfiltered().Find(name, stat)
}
