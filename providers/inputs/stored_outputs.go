package inputs

import (
	"path/filepath"
	"slices"
	"strings"
)

// dirSuffix follows the id of a command in the key of the directory in which its stored outputs start. There is no such key
// if that directory is Memory.Dir.
const dirSuffix = outputsSuffix + "\x00dir"

// rememberDir stores the directory of a query for outputs. Within Memory.Dir it is stored as a relative path, so that it
// stays right in another checkout.
func (m *Memory) rememberDir(q *Query) {
	if !q.AreOutputs || m.Dir == "" {
		return
	}
	dir := q.Dir
	if relative, err := filepath.Rel(m.Dir, dir); err == nil && filepath.IsLocal(relative) {
		dir = relative
	}
	if dir == "." {
		dir = ""
	}
	if slices.ContainsFunc(m.listSecretForms(), func(form string) bool { return strings.Contains(dir, form) }) {
		dir = secretMark
	}
	m.remember(q.ID+dirSuffix, dir)
}

// ListOutputs returns the absolute paths of the outputs at the last success of a command. It omits paths that had a secret.
func (m *Memory) ListOutputs(id string) (paths []string) {
	dir := m.recall(id + dirSuffix)
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(m.Dir, dir)
	}
	l, _ := decodeList(m.recall(id + outputsSuffix)) // a damaged list counts as empty
	for _, path := range l.listPaths() {
		if !filepath.IsAbs(path) {
			path = filepath.Join(dir, path)
		}
		if !strings.Contains(path, secretMark) {
			paths = append(paths, filepath.Clean(path))
		}
	}
	return paths
}
