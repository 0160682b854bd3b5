package inputs

import (
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
)

// link is a symlink in a directory that ** has read. If it leads to a directory, the files there are no inputs.
type link struct {
	path string
	glob string // the end of the pattern from **, which would apply behind the symlink
}

// recordLinks records the symlinks in dir that ** would have entered if they were directories. It does not follow them,
// because only a command that runs needs findLeftOutLink.
func (d directory) recordLinks(dir string, entries []fs.DirEntry) {
	at := strings.Index("/"+d.glob+"/", "/**/")
	for i := 0; at >= 0 && i < len(entries); i++ {
		entry := entries[i]
		if entry.Type()&fs.ModeSymlink == 0 || !d.withHidden && strings.HasPrefix(entry.Name(), ".") {
			continue
		}
		name := path.Join(dir, entry.Name())
		below, _ := filepath.Rel(d.base, name) // name is below d.base
		isEntered, _ := doublestar.Match(d.glob[:at]+"**/*", below)
		if isEntered && !d.skips(name, true) {
			d.walker.links = append(d.walker.links, link{name, d.glob[at:]})
		}
	}
}

// findLeftOutLink implements Found.FindLink. It passes over a symlink if no matching file is behind it, or if the inputs
// have files from the symlink or its target. files is sorted.
func findLeftOutLink(q *Query, links []link, files []file) (name, pattern string) {
	w := walker{Query: *q, dirs: map[string][]fs.DirEntry{}}
	for _, l := range links {
		_, kind, _, _ := inspect(absolute(q.Dir, l.path)) // a symlink that cannot be followed is no directory
		if kind != isDirectory || hasBelow(files, l.path) || w.coversTarget(l.path, files) {
			continue
		}
		if behind, _ := w.walk(nil, l.path, l.glob, false); len(behind) > 0 { // an error leaves it without a note
			return l.path, l.path + "/" + l.glob
		}
	}
	return "", ""
}

// coversTarget reports whether the directory behind a symlink is excluded, or has input files under its own name.
func (w *walker) coversTarget(name string, files []file) bool {
	target, _ := filepath.EvalSymlinks(absolute(w.Dir, name)) // inspect has followed it
	dir, _ := filepath.EvalSymlinks(w.Dir)
	relative, _ := filepath.Rel(dir, target)
	if path.Base(relative) == "." || path.Base(relative) == ".." { // the command's directory, or one above it
		return true
	}
	return w.skips(relative, true) || slices.ContainsFunc([]string{relative, target}, func(dir string) bool { return hasBelow(files, dir) })
}
