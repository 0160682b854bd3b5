package inputs

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/fileset"
)

// Commands share a scan only if their queries are equal. Builds that all read **/*.go differ in their outputs, so this file
// removes the outputs that cannot change the result of a query.

// dropUnmatched removes the outputs from q in which no pattern matches a file.
func (v *view) dropUnmatched(q *Query) {
	if len(q.Except)+len(q.Outputs.Include)+len(q.WithHidden) == 0 {
		return
	}
	key := q.Dir + "\x00" + strings.Join(q.Patterns, "\x00")
	m := v.matchers[key]
	if m == nil {
		m = newOutputMatcher(q, v.dirs)
		v.matchers[key] = m
	}
	// A single build has no scan to share, so searching its output directory would only cost time.
	searchesDirs := len(q.WithHidden) > 0
	keepMatched := func(outputs []fileset.Pattern) (kept []fileset.Pattern) {
		for _, p := range outputs {
			isWholeDir := p.Rest == "" || p.Rest == "**" // the Base of *.o may be the whole project
			if m.mayMatchOutput(output{p.Base, searchesDirs && isWholeDir}) {
				kept = append(kept, p)
			}
		}
		return kept
	}
	// A pattern still matches the files in a directory under Except, so only the path itself counts.
	q.Except = slices.DeleteFunc(slices.Clone(q.Except), func(name string) bool { return !m.mayMatchName(path.Clean(name)) })
	q.WithHidden = keepMatched(q.WithHidden)
	if q.Outputs.Include = keepMatched(q.Outputs.Include); q.Outputs.Include == nil {
		q.Outputs.Exclude = nil
	}
}

// output is a file or directory that a command generates.
type output struct {
	path       string // clean and absolute
	isSearched bool   // if it is a directory, its entries are compared; otherwise a directory counts as a match
}

// outputMatcher compares outputs with one list of input patterns. If in doubt, its methods report a match.
type outputMatcher struct {
	patterns []namePattern
	dirs     map[string][]fs.DirEntry // as in view
	results  map[output]bool          // of mayMatchOutput
}

func newOutputMatcher(q *Query, dirs map[string][]fs.DirEntry) *outputMatcher {
	m := &outputMatcher{dirs: dirs, results: map[output]bool{}}
	for _, text := range q.Patterns {
		m.patterns = append(m.patterns, newNamePattern(q.Dir, text))
	}
	return m
}

// mayMatchOutput reports whether a pattern may match o or a file in it.
func (m *outputMatcher) mayMatchOutput(o output) bool {
	result, isKnown := m.results[o]
	if !isKnown {
		result = m.mayMatchName(o.path) || m.mayMatchContent(o)
		m.results[o] = result
	}
	return result
}

// mayMatchContent reports whether o is a directory in which a pattern may match a file.
func (m *outputMatcher) mayMatchContent(o output) bool {
	_, kind, found, err := inspect(o.path)
	switch {
	case err != nil:
		return !isGone(err)
	case kind != isDirectory:
		return false
	case !o.isSearched, found.target != "":
		return true
	}
	// The directory may be the whole project, or the pattern may spell its path in another case than the disk.
	startsInside := func(p namePattern) bool { return disk.IsWithin(p.base, o.path) }
	return slices.ContainsFunc(m.patterns, startsInside) || m.mayMatchBelow(o.path)
}

// mayMatchBelow reports whether a pattern may match an entry below dir. A symlink counts as a match, because the scan
// records it for Found.FindLinked. An unreadable directory counts too, because it would fail the scan.
func (m *outputMatcher) mayMatchBelow(dir string) bool {
	entries, err := readDir(m.dirs, dir)
	return err != nil || slices.ContainsFunc(entries, func(entry fs.DirEntry) bool {
		name := dir + "/" + entry.Name()
		if entry.Type()&fs.ModeSymlink != 0 || m.mayMatchName(name) {
			return true
		}
		return entry.IsDir() && m.mayMatchBelow(name)
	})
}

// mayMatchName reports whether a pattern may match the file with this clean and absolute name.
func (m *outputMatcher) mayMatchName(name string) bool {
	return slices.ContainsFunc(m.patterns, func(p namePattern) bool { return p.mayMatch(name) })
}

// namePattern is an input pattern, reduced to the parts that are cheap to compare.
type namePattern struct {
	base  string // the directory before the first wildcard
	whole string // the pattern as a plain path, which may be a directory
	last  string // the glob for the last name of a file
}

func newNamePattern(dir, text string) namePattern {
	parsed := fileset.Parse(dir, text)
	p := namePattern{base: parsed.Base, whole: parsed.String(), last: path.Base(parsed.Rest)}
	if strings.ContainsAny(path.Dir(parsed.Rest), "[{") && strings.ContainsAny(p.last, "]}") {
		p.last = "*" // the last slash may be inside braces or brackets
	}
	if strings.Contains(parsed.Rest, "..") || strings.Contains(text, `\`) {
		p.whole = "/" // it may match outside its base
	}
	return p
}

func (p namePattern) mayMatch(name string) bool {
	return disk.IsWithin(name, p.whole) || disk.IsWithin(name, p.base) && doublestar.MatchUnvalidated(p.last, path.Base(name))
}
