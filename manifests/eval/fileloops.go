package eval

import (
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/fileloops"
	"github.com/settle-cm/settle/model/value"
)

// FileLoops returns the loops that have called files() so far.
func (e *Env) FileLoops() *fileloops.Set { return &e.matcher().loops }

// addFileLoop records the `for_each` at n, whose expression x has called files() with patterns, and returned items.
func (e *Env) addFileLoop(f Frame, n *yaml.Node, x *value.Expr, patterns []string, items any) {
	m := e.matcher()
	m.loops.Add(fileloops.Loop{Pos: f.File.Pos(n), Dir: f.Dir, FindPattern: func(file string) string {
		at := slices.IndexFunc(patterns, func(pattern string) bool { return m.lacks(f.Dir, pattern, file) })
		if at < 0 {
			return ""
		}
		// The expression may filter the file out, or add it by name.
		matched := m.Matched
		m.assumed = file
		other, ok := e.compute(f, n, x, &Found{})
		m.assumed, m.Matched = "", matched
		if !ok || countItems(other) <= countItems(items) {
			return ""
		}
		return patterns[at]
	}})
}

// countItems returns the number of different items in the value of a `for_each`.
func countItems(v any) int {
	if entries, isMap := v.(value.Map); isMap {
		return len(entries)
	}
	items, _ := v.([]any)
	different := map[string]bool{}
	for _, item := range items {
		different[value.JSON(item)] = true
	}
	return len(different)
}

// lacks reports whether a pattern that Match has accepted would match the absolute path file, which does not exist.
func (m *globMatcher) lacks(dir, pattern, file string) bool {
	base, rest := doublestar.SplitPattern(path.Clean(pattern))
	dir = filepath.Join(dir, base)
	name, isBelow := strings.CutPrefix(file, dir+"/")
	isListed := func(other string) bool { return other == name || strings.HasPrefix(other, name+"/") }
	return isBelow && matchesName(rest, name) && !slices.ContainsFunc(m.listed[dir], isListed)
}
