package inputs

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/settle-cm/settle/model"
)

// IsPattern reports whether a text may match several files.
func IsPattern(text string) bool { return strings.ContainsAny(text, "*?[{") }

// IsValid reports whether a pattern is well formed.
func IsValid(pattern string) bool { return doublestar.ValidatePattern(filepath.ToSlash(pattern)) }

// Base returns the directory that holds everything that a pattern matches.
func Base(pattern string) string {
	base, _ := doublestar.SplitPattern(pattern)
	return base
}

// Match reports whether a pattern matches a path. With below set it also reports true
// for a directory in which the pattern may match something.
func Match(pattern, name string, below bool) bool {
	if doublestar.MatchUnvalidated(pattern, name) {
		return true
	}
	for i := len(pattern) - 1; below && i > 0; i-- {
		if pattern[i] == '/' && doublestar.ValidatePattern(pattern[:i]) && doublestar.MatchUnvalidated(pattern[:i], name) {
			return true
		}
	}
	return false
}

// listFiles returns the files of a query, sorted by path, each once. It does not look
// at the files that the query names, and returns the patterns without a file. expected
// is the likely number of files: growing a long list copies it many times.
func listFiles(q Query, expected int) (files []file, unmatched []string, err error) {
	files = make([]file, 0, expected)
	for _, text := range q.Patterns {
		pattern := path.Clean(filepath.ToSlash(text))
		if !IsPattern(pattern) {
			files = append(files, file{path: pattern, named: true})
			continue
		}
		before := len(files)
		if files, err = q.walk(files, pattern); err != nil {
			return nil, nil, fmt.Errorf("read inputs %s: %w", text, err)
		}
		if len(files) > before {
			continue
		}
		// As in a shell, a name such as [id].ts that matches nothing stands for itself.
		if _, err := os.Lstat(absolute(q.Dir, pattern)); err == nil {
			files = append(files, file{path: pattern, named: true})
		} else {
			unmatched = append(unmatched, text)
		}
	}
	slices.SortFunc(files, func(a, b file) int {
		if a.named && !b.named && a.path == b.path {
			return -1 // it stays, and must exist
		}
		return strings.Compare(a.path, b.path)
	})
	return slices.CompactFunc(files, func(a, b file) bool { return a.path == b.path }), unmatched, nil
}

// walk adds the files that a pattern matches. Links to directories are not entered,
// and hidden files match only where the pattern has the dot.
// The dot has to begin the first name with a wildcard, or a later name.
func (q *Query) walk(files []file, pattern string) ([]file, error) {
	base, rest := doublestar.SplitPattern(pattern)
	add := func(name string, _ fs.DirEntry) error {
		if base != "." {
			name = strings.TrimSuffix(base, "/") + "/" + name
		}
		if len(q.Except) == 0 || !slices.Contains(q.Except, absolute(q.Dir, name)) {
			files = append(files, file{path: name})
		}
		return nil
	}
	err := doublestar.GlobWalk(directory{os.DirFS(absolute(q.Dir, base)), map[string][]fs.DirEntry{}}, rest, add,
		doublestar.WithNoHidden(), doublestar.WithNoFollow(), doublestar.WithFilesOnly(), doublestar.WithFailOnIOErrors())
	return files, err
}

// directory is a directory tree that is read once: for ** the library reads each
// directory twice.
type directory struct {
	fs.FS
	known map[string][]fs.DirEntry
}

// ReadDir returns the entries of a directory.
func (d directory) ReadDir(name string) ([]fs.DirEntry, error) {
	if entries, ok := d.known[name]; ok {
		return entries, nil
	}
	entries, err := fs.ReadDir(d.FS, name)
	if err == nil {
		d.known[name] = entries
	}
	return entries, err
}

// absolute returns the absolute path of a clean one.
func absolute(dir, name string) string {
	switch {
	case filepath.IsAbs(name):
		return name
	case strings.HasPrefix(name, ".."):
		return filepath.Join(dir, name)
	}
	return dir + string(filepath.Separator) + name
}

// dropGone returns the regular files. A named one that is missing is an error. One that
// a pattern matched may be a link to a directory, or be gone by now.
func dropGone(files []file) ([]file, error) {
	var missing []string
	var problem error
	kept := files[:0]
	for _, f := range files {
		switch {
		case f.state == isFile:
			kept = append(kept, f)
		case !f.named:
		case f.state == isMissing:
			missing = append(missing, f.path)
		case f.state == isDirectory:
			problem = cmp.Or(problem, fmt.Errorf("input %s is a directory: %s/** names the files in it", f.path, f.path))
		default:
			problem = cmp.Or(problem, fmt.Errorf("input %s is not a regular file", f.path))
		}
	}
	switch len(missing) {
	case 0:
		return kept, problem
	case 1:
		return nil, fmt.Errorf("input %s is missing", missing[0])
	}
	return nil, errors.New("inputs " + model.ListPaths(missing) + " are missing")
}
