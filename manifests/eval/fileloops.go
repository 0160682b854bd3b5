package eval

import (
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/fileloops"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// maxEvaluations limits how often a `for_each` is evaluated again with a missing file.
const maxEvaluations = 20

// FileLoops returns the loops that have called files() so far.
func (e *Env) FileLoops() *fileloops.Set { return &e.matcher().loops }

// declaredOutput is a file that a command generates.
type declaredOutput struct {
	path        string // absolute
	isOnRequest bool
	creator     string // the id of the command if the path is under `creates`
}

// DeclareOutput makes later calls of files() list the absolute path of a file that a command generates. If the command has
// `on_request`, only loops with `on_request` list the file, because an apply does not write it.
func (e *Env) DeclareOutput(file string, isOnRequest bool) {
	e.matcher().outputs = append(e.matcher().outputs, declaredOutput{path: file, isOnRequest: isOnRequest})
}

// DeclareCreated is like DeclareOutput for a path under `creates` of the command id. Only loops that name id under `require`
// list the file, because `creates` does not order a command before the readers of the file.
func (e *Env) DeclareCreated(file, id string, isOnRequest bool) {
	e.matcher().outputs = append(e.matcher().outputs, declaredOutput{path: file, isOnRequest: isOnRequest, creator: id})
	e.matcher().isCreated = entry.Put(e.matcher().isCreated, file, true)
}

// mayList reports whether the current `for_each` lists output before it exists, if pattern matches it.
func (m *globMatcher) mayList(output declaredOutput, pattern string) bool {
	switch {
	case m.needsExisting, output.isOnRequest && !m.isOnRequest:
		return false
	case output.creator == "":
		return true
	case m.require == nil || strings.HasSuffix(pattern, "*"): // `creates` often names a directory, such as vendor/lib-1.2
		return false
	}
	isCreator := func(n *yaml.Node) bool { return parse.Target(n).Value == output.creator }
	return isCreator(m.require) || slices.ContainsFunc(m.require.Content, isCreator)
}

// listPlanned returns the declared outputs below dir that are not among the existing files, and are not known to be
// directories. Both lists are relative to dir.
func (m *globMatcher) listPlanned(dir, pattern string, existing []string) []string {
	var names []string
	prefix := strings.TrimSuffix(dir, "/") + "/"
	for _, output := range m.outputs {
		if name, isBelow := strings.CutPrefix(output.path, prefix); isBelow && m.mayList(output, pattern) {
			names = append(names, name)
		}
	}
	if names == nil {
		return nil
	}
	isKnown := make(map[string]bool, len(existing))
	for n, name := range slices.Concat(existing, names) {
		isKnown[name] = isKnown[name] || n < len(existing)
		for name = path.Dir(name); !isKnown[name]; name = path.Dir(name) {
			isKnown[name] = true
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return isKnown[name] })
}

// addFileLoop records the `for_each` at n, whose expression x has called files() with patterns, and returned items.
func (e *Env) addFileLoop(f Frame, n *yaml.Node, x *value.Expr, patterns []string, items any) {
	m, evaluations := e.matcher(), 0
	earlier := slices.Clip(m.outputs)
	loop := model.FileLoop{Pos: f.File.Pos(n), Dir: f.Dir, NeedsExisting: f.NeedsExisting}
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
		matched, planned, outputs := m.Matched, m.planned, m.outputs
		m.assumed, m.outputs = file, earlier
		other, ok := e.compute(f, n, x, &Found{})
		m.assumed, m.Matched, m.planned, m.outputs = "", matched, planned, outputs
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
		for _, matched := range slices.Concat(m.Matched, m.planned) {
			for ; !m.isMatched[matched]; matched = filepath.Dir(matched) {
				m.isMatched[matched] = true
			}
		}
	}
	return m.isMatched[file]
}
