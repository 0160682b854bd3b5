package eval

import (
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/fileloops"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// maxEvaluations limits how often a `for_each` is evaluated again with a missing file.
const maxEvaluations = 20

// FileLoops returns the loops that have called files() so far.
func (e *Env) FileLoops() *fileloops.Set { return &e.matcher().loops }

// addFileLoop records the `for_each` at n, whose expression x has called files() with patterns, and returned items.
func (e *Env) addFileLoop(f Frame, n *yaml.Node, x *value.Expr, patterns []string, items any) {
	m, evaluations := e.matcher(), 0
	loop := model.FileLoop{Pos: f.File.Pos(n), Dir: f.Dir}
	for _, pattern := range patterns {
		base, _ := doublestar.SplitPattern(path.Clean(pattern))
		loop.Roots = append(loop.Roots, filepath.Join(f.Dir, base))
	}
	indexPattern := func(file string) int {
		return slices.IndexFunc(patterns, func(pattern string) bool { return matchesPath(f.Dir, pattern, file) })
	}
	loop.Matches = func(file string) bool { return indexPattern(file) >= 0 }
	loop.FindPattern = func(file string) string {
		at := indexPattern(file)
		if at < 0 || m.hasMatched(file) || evaluations == maxEvaluations {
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
	}
	m.loops.Add(loop)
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

// matchesPath reports whether a pattern that Match has accepted matches the absolute path file.
func matchesPath(dir, pattern, file string) bool {
	base, rest := doublestar.SplitPattern(path.Clean(pattern))
	name, isBelow := strings.CutPrefix(file, filepath.Join(dir, base)+"/")
	return isBelow && matchesName(rest, name)
}

// hasMatched reports whether any pattern has matched an absolute path, or a file below it. Call it only after all loops are
// evaluated.
func (m *globMatcher) hasMatched(file string) bool {
	if m.isMatched == nil {
		m.isMatched = make(map[string]bool, len(m.Matched))
		for _, matched := range m.Matched {
			for ; !m.isMatched[matched]; matched = filepath.Dir(matched) {
				m.isMatched[matched] = true
			}
		}
	}
	return m.isMatched[file]
}
