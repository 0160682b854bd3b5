package glob

import (
	"errors"
	"path/filepath"
	"slices"
)

// MatchIn returns the absolute paths of the entries directly in a directory that a function accepts, sorted.
func (m *Matcher) MatchIn(dir string, matches func(name string) bool) (paths []string, err error) {
	if m.List == nil {
		return nil, errors.New("listing files is not possible here")
	}
	names, err := m.list(dir)
	for _, name := range names {
		if name == filepath.Base(name) && matches(name) {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	slices.Sort(paths)
	m.Matched = append(m.Matched, paths...)
	return paths, err
}
