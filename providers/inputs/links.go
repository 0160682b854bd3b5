package inputs

import (
	"context"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
)

// The files behind a symlink to a directory have a digest of their own, for the same reason as hidden files.

// linkedSuffix follows the id of a command in the key of its stored files behind symlinks.
const linkedSuffix = "\x00linked"

// link is a symlink in a directory that ** has read.
type link struct {
	path string
	glob string // the end of the pattern from **, which would apply behind the symlink

	withHidden bool // the item is a directory, and no pattern
}

// recordLinks records the symlinks in dir that ** would have entered if they were directories.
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
			d.walker.links = append(d.walker.links, link{name, d.glob[at:], d.withHidden})
		}
	}
}

// findLinked implements Found.FindLinked.
func (m *Memory) findLinked(ctx context.Context, q Query, s *scan) (Found, error) {
	patterns := listLinkPatterns(&q, s.links, s.files)
	if patterns == nil {
		return Found{Remember: func() {}}, nil
	}
	q.ID, q.Patterns, q.Loop, q.LaterWriters = q.ID+linkedSuffix, patterns, "", nil
	return m.Find(ctx, q)
}

// listLinkPatterns returns an item of `inputs` for each symlink with a matching file behind it, also for nested symlinks. It
// enters each target once, which ends a cycle. It skips a symlink if the sorted files already include all files behind it.
func listLinkPatterns(q *Query, links []link, files []file) (patterns []string) {
	w := walker{Query: *q, dirs: map[string][]fs.DirEntry{}, links: slices.Clone(links)}
	isEntered := map[link]bool{}
	for len(w.links) > 0 { // walkInput appends the nested symlinks
		l := w.links[0]
		w.links = w.links[1:]
		name := absolute(q.Dir, l.path)
		_, kind, _, _ := inspect(name) // a symlink that cannot be followed is no directory
		if kind != isDirectory {
			continue
		}
		target, _ := filepath.EvalSymlinks(name) // inspect has followed it
		key, relative := link{target, l.glob, l.withHidden}, w.makeRelative(target)
		isAbove := path.Base(relative) == "." || path.Base(relative) == ".." // the command's directory, or one above it
		if isEntered[key] || isAbove || w.skips(relative, true) {
			continue
		}
		isEntered[key] = true
		pattern := l.path // a directory includes its hidden files
		if !l.withHidden || IsPattern(l.path) {
			pattern = Escape(l.path) + "/" + l.glob
		}
		isNew := func(f file) bool {
			rest := strings.TrimPrefix(f.path, l.path)
			return !hasPath(files, f.path) && !hasPath(files, relative+rest) && !hasPath(files, target+rest) && !w.skips(relative+rest, false)
		}
		// The command cannot read an unreadable directory either.
		if behind, err := w.walkInput(nil, pattern); err == nil && slices.ContainsFunc(behind, isNew) {
			patterns = append(patterns, pattern)
		}
	}
	return patterns
}

// makeRelative returns a path without symlinks relative to the command's directory.
func (w *walker) makeRelative(target string) string {
	dir, _ := filepath.EvalSymlinks(w.Dir)
	relative, _ := filepath.Rel(dir, target)
	return relative
}
