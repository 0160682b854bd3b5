package journal

import (
	"path/filepath"
	"slices"
	"strings"
)

// IsOwn reports whether settle keeps something of its own at a path, which is relative to
// the state directory. Everything else in that directory is left to the user.
func IsOwn(path string) bool {
	first, rest, _ := strings.Cut(filepath.ToSlash(path), "/")
	second, _, _ := strings.Cut(rest, "/")
	return first == "." || isEntry(sharedEntries, first) || isEntry(ownEntries, second) || strings.HasPrefix(second, "helpers.json")
}

// isEntry reports whether a name is one of the entries, or the file that will replace one.
func isEntry(entries []string, name string) bool {
	name = strings.TrimSuffix(name, ".new")
	return slices.Contains(entries, name) || slices.Contains(entries, name+"/")
}
