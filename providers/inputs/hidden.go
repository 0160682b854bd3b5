package inputs

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/bmatcuk/doublestar/v4"
)

// A pattern that ends in ** also counts hidden files, except in the hidden directories that git ignores. They have a digest of
// their own, because Found.Sum is in the journal, and any other value there runs the command again.

// hiddenSuffix follows the id of a command in the key of its stored hidden files.
const hiddenSuffix = "\x00hidden"

// uncountedNames matches git's data, and what editors, macOS, linters, test runners and settle leave beside the sources.
const uncountedNames = "{.git,.DS_Store,._*,.*.sw[a-p],.sw[a-p],.*.kate-swp,.#*,.*~,.*.settle-*,.coverage,.?*cache}"

// HiddenPath is the argument of Memory.IsIgnored.
type HiddenPath struct {
	Path string // absolute
	Base string // the absolute directory in which the pattern starts
	View int    // the same number means that settle has changed no file in between

	Reached []string // the absolute paths of all hidden directories that the command's patterns reach
}

// CoversHidden reports whether a glob ends in **, and so counts hidden files.
func CoversHidden(glob string) bool {
	return path.Base(glob) == "**" || strings.HasSuffix("/"+glob, "/**/*")
}

// MatchHidden reports whether the final ** of a glob reaches a hidden file, or a file in a hidden directory. name is relative to
// the start of the glob. The file counts unless git ignores its hidden directory.
func MatchHidden(glob, name string) bool {
	elements := strings.Split(name, "/")
	if !CoversHidden(glob) || slices.ContainsFunc(elements, isUncounted) {
		return false
	}
	for at, element := range elements {
		if strings.HasPrefix(element, ".") && reachesEntries(glob, path.Join(elements[:at]...)) {
			return true
		}
	}
	return false
}

// reachesEntries reports whether the final ** of a glob matches the entries of dir, which is "" or "." at the start of the glob.
func reachesEntries(glob, dir string) bool {
	if glob = strings.TrimSuffix(glob, "/*"); dir == "" || dir == "." {
		return glob == "**"
	}
	return doublestar.MatchUnvalidated(glob, dir)
}

func isUncounted(name string) bool {
	return strings.HasPrefix(name, ".") && doublestar.MatchUnvalidated(uncountedNames, name)
}

// hiddenEntry is a hidden file or directory that the final ** of a pattern reaches, or an entry of such a directory.
type hiddenEntry struct {
	path, base string // as the pattern spells them
	isDir      bool
}

// recordHidden records the hidden entries of the directory below, which is relative to d.base.
func (d directory) recordHidden(below string, entries []fs.DirEntry) {
	if d.withHidden || !CoversHidden(d.glob) || !reachesEntries(d.glob, below) {
		return
	}
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), ".") {
			d.walker.hidden = d.appendCounted(d.walker.hidden, path.Join(d.base, below), entry)
		}
	}
}

// appendCounted appends an entry of dir to list, unless it is excluded, an output, or a file that never counts.
func (d directory) appendCounted(list []hiddenEntry, dir string, entry fs.DirEntry) []hiddenEntry {
	name := path.Join(dir, entry.Name())
	isCreated := entry.IsDir() && d.walker.skipsCreated(name)
	if isUncounted(entry.Name()) || isCreated || d.skips(name, entry.IsDir()) {
		return list
	}
	return append(list, hiddenEntry{name, d.base, entry.IsDir()})
}

// hiddenScan lists and hashes the hidden files of a scan on first use. Commands that share the scan share the result.
type hiddenScan struct {
	query   Query
	view    int
	entries []hiddenEntry

	once sync.Once
	list
	encoded string
	err     error
}

// newHiddenScan returns the hiddenScan for the entries that w has recorded.
func (w *walker) newHiddenScan(view int) *hiddenScan {
	if len(w.hidden) == 0 {
		return nil
	}
	return &hiddenScan{query: w.Query, view: view, entries: w.hidden}
}

// findHidden implements Found.FindHidden. The result has Sum, KnownSum, Compared, Changes, More, Reread, Remember and SumExcept.
func (m *Memory) findHidden(ctx context.Context, q Query, s *scan) (Found, error) {
	q.ID += hiddenSuffix
	stored, h := m.recallList(&q), s.hidden
	last := sync.OnceValue(func() list {
		l, _ := decodeList(stored) // a damaged list counts as empty
		return l
	})
	if h == nil {
		h = &hiddenScan{query: q}
	}
	h.once.Do(func() { h.err = h.read(ctx, m.listHiddenFiles(ctx, h, s.files), last().files) })
	found := Found{Sum: h.sum, KnownSum: h.sum, Compared: h.sum, Remember: func() { m.rememberList(&q, h.encoded) }}
	found.SumExcept = h.sumExcept(&q)
	if h.encoded != stored {
		found.Compared, found.Reread = last().sum, true
		found.Changes, found.More = compare(last().files, h.files, "is gone")
		isNew := func(f file) bool { return !hasPath(last().files, f.path) }
		found.KnownSum = sumList(q.Key, slices.DeleteFunc(slices.Clone(h.files), isNew))
	}
	return found, h.err
}

// listHiddenFiles returns the sorted files at and below the entries of h, without those in visible. It enters no directory
// that git ignores, because such a directory is usually a tool's cache.
func (m *Memory) listHiddenFiles(ctx context.Context, h *hiddenScan, visible []file) (files []file) {
	w := &walker{Query: h.query, dirs: map[string][]fs.DirEntry{}}
	var reached []string
	for _, entry := range h.entries {
		if entry.isDir {
			reached = append(reached, path.Clean(absolute(w.Dir, entry.path)))
		}
	}
	for queue := slices.Clip(h.entries); len(queue) > 0; queue = queue[1:] {
		entry := queue[0]
		name := path.Clean(absolute(w.Dir, entry.path))
		switch {
		case hasPath(visible, entry.path):
		case !entry.isDir:
			files = append(files, file{path: entry.path})
		case m.IsIgnored == nil || !m.IsIgnored(ctx, HiddenPath{name, path.Clean(absolute(w.Dir, entry.base)), h.view, reached}):
			w.recordStateDir(entry.path)
			below, _ := readDir(w.dirs, name) // the command cannot read an unreadable directory either
			for _, next := range below {
				queue = directory{walker: w, base: entry.base}.appendCounted(queue, entry.path, next)
			}
		}
	}
	files = m.cache.dropPruned(&h.query, files)
	slices.SortFunc(files, func(a, b file) int { return strings.Compare(a.path, b.path) })
	return slices.CompactFunc(files, func(a, b file) bool { return a.path == b.path })
}

// read hashes the files. It omits a file that the user may not read, such as the credentials of a container.
// It does not use git's index, so a fresh checkout reads each hidden file.
func (h *hiddenScan) read(ctx context.Context, files, last []file) error {
	r := reader{dir: h.query.Dir, now: time.Now(), key: h.query.Key, noun: h.query.noun()}
	for i := range files {
		switch err := r.readBatch(ctx, files[i:i+1], last); {
		case errors.Is(err, fs.ErrPermission):
		case err != nil:
			return err
		case files[i].state == isFile:
			h.files = append(h.files, files[i])
		}
	}
	h.sum = sumList(h.query.Key, h.files)
	h.encoded = encodeList(h.list)
	return nil
}
