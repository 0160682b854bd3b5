package inputs

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/settle-cm/settle/model"
)

// IsPattern reports whether a text may match several files.
func IsPattern(text string) bool { return strings.ContainsAny(text, "*?[{") }

// Escape returns a pattern that matches exactly name.
func Escape(name string) string {
	var pattern []byte
	for _, c := range []byte(name) {
		if strings.IndexByte(`\*?[]{}`, c) >= 0 {
			pattern = append(pattern, '\\')
		}
		pattern = append(pattern, c)
	}
	return string(pattern)
}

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

// listFiles returns the files of a query, sorted by path, each once. It also
// returns the patterns and directories without a file. expected
// is the likely number of files: growing a long list copies it many times.
func (w *walker) listFiles(expected int) (files []file, unmatched []string, err error) {
	files = make([]file, 0, expected)
	for _, text := range w.Patterns {
		pattern := path.Clean(filepath.ToSlash(text))
		before := len(files)
		if w.AreOutputs {
			files, err = w.walkOutput(files, pattern)
		} else {
			files, err = w.walkInput(files, pattern)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("read %ss %s: %w", w.noun(), text, err)
		}
		if len(files) == before {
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

// appendAbsolute appends the result of absolute.
func appendAbsolute(to []byte, dir, name string) []byte {
	if filepath.IsAbs(name) || strings.HasPrefix(name, "..") {
		return append(to, absolute(dir, name)...)
	}
	return append(append(append(to, dir...), filepath.Separator), name...)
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
