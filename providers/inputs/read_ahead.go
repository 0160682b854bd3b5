package inputs

import (
	"io/fs"
	"os"
	"path"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
)

// dirsPerWorker is how many directories justify a further goroutine.
const dirsPerWorker = 8

// readAhead reads in parallel the directories that a glob with a leading ** enters, one level of the tree after the other.
// doublestar walks in one goroutine, and then finds them in walker.dirs. The walk reads whatever is missing there, and
// reports the errors.
func (d directory) readAhead() {
	if d.glob != "**" && !strings.HasPrefix(d.glob, "**/") {
		return
	}
	w := d.walker
	for level := d.appendUnread(nil, path.Clean(d.base)); len(level) > 0; {
		var next []string
		for i, entries := range readDirs(w.Dir, level) {
			if entries == nil {
				continue
			}
			w.dirs[absolute(w.Dir, level[i])] = entries
			for _, entry := range entries {
				if d.entersAhead(entry) {
					next = d.appendUnread(next, path.Join(level[i], entry.Name()))
				}
			}
		}
		level = next
	}
}

// entersAhead reports whether readAhead enters an entry. It leaves a possible state directory to the walk, which skips
// settle's own files in it.
func (d directory) entersAhead(entry fs.DirEntry) bool {
	return entry.IsDir() && (d.withHidden || !strings.HasPrefix(entry.Name(), ".")) && entry.Name() != path.Base(d.walker.StateDir)
}

// appendUnread appends dir, unless it has been read or the walk skips it.
func (d directory) appendUnread(dirs []string, dir string) []string {
	if _, isRead := d.walker.dirs[absolute(d.walker.Dir, dir)]; isRead || d.skips(dir, true) {
		return dirs
	}
	return append(dirs, dir)
}

// readDirs returns the entries of each directory, or nil after an error. Relative names start at base.
func readDirs(base string, names []string) [][]fs.DirEntry {
	listings := make([][]fs.DirEntry, len(names))
	var next atomic.Int64
	work := func() {
		for i := int(next.Add(1)) - 1; i < len(names); i = int(next.Add(1)) - 1 {
			if entries, err := os.ReadDir(absolute(base, names[i])); err == nil {
				listings[i] = entries
			}
		}
	}
	var wait sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), len(names)/dirsPerWorker) - 1 {
		wait.Go(work)
	}
	work()
	wait.Wait()
	return listings
}
