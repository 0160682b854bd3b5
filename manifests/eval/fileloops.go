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

// maxEvaluations limits how often a `for_each` is evaluated again with a missing file.
const maxEvaluations = 20

// FileLoops returns the loops that have called files() so far.
func (e *Env) FileLoops() *fileloops.Set { return &e.matcher().loops }

// addFileLoop records the `for_each` at n, whose expression x has called files() with patterns, and returned items.
func (e *Env) addFileLoop(f Frame, n *yaml.Node, x *value.Expr, patterns []string, items any) {
	m, evaluations := e.matcher(), 0
	m.loops.Add(fileloops.Loop{Pos: f.File.Pos(n), Dir: f.Dir, FindPattern: func(file string) string {
		at := slices.IndexFunc(patterns, func(pattern string) bool { return m.lacks(f.Dir, pattern, file) })
		if at < 0 || evaluations == maxEvaluations {
			return ""
		}
		evaluations++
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

// lacks reports whether a pattern that Match has accepted matches the absolute path file, but has not found it. Call it
// only after all loops are evaluated.
func (m *globMatcher) lacks(dir, pattern, file string) bool {
	base, rest := doublestar.SplitPattern(path.Clean(pattern))
	name, isBelow := strings.CutPrefix(file, filepath.Join(dir, base)+"/")
	if !isBelow || !matchesName(rest, name) {
		return false
	}
	if m.isMatched == nil {
		m.isMatched = make(map[string]bool, len(m.Matched))
		for _, matched := range m.Matched {
			m.isMatched[matched] = true
		}
	}
	return !m.isMatched[file]
}
