package inputs

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/fileset"
)

// A query lists the outputs of its own command and of other commands, which may be thousands. This file keeps a scan from
// comparing each file with each output.

// dropUnmatched removes the outputs from q that are not directories, and that no pattern matches. They cannot change the
// result, and without them the commands that read **/*.go and write one program each have equal queries.
func (v *view) dropUnmatched(q *Query) {
	if len(q.Except)+len(q.Outputs.Include)+len(q.WithHidden) == 0 {
		return
	}
	key := fmt.Sprintf("%q %q", q.Dir, q.Patterns)
	known := v.unmatched[key]
	if known == nil {
		known = map[string]bool{}
		v.unmatched[key] = known
	}
	isUnmatched := func(name string) bool {
		result, ok := known[name]
		if !ok {
			result = !q.mayMatchFile(path.Clean(name)) && !v.mayBeDirectory(name)
			known[name] = result
		}
		return result
	}
	keepMatched := func(patterns []fileset.Pattern) (kept []fileset.Pattern) {
		for _, p := range patterns {
			if !isUnmatched(p.Base) {
				kept = append(kept, p)
			}
		}
		return kept
	}
	q.Except = slices.DeleteFunc(slices.Clone(q.Except), isUnmatched)
	q.WithHidden = keepMatched(q.WithHidden)
	if q.Outputs.Include = keepMatched(q.Outputs.Include); q.Outputs.Include == nil {
		q.Outputs.Exclude = nil
	}
}

// mayBeDirectory reports whether name leads to a directory, or cannot be inspected.
func (v *view) mayBeDirectory(name string) bool {
	result, ok := v.isDirectory[name]
	if !ok {
		_, kind, _, err := inspect(name)
		result = kind == isDirectory || err != nil && !isGone(err)
		v.isDirectory[name] = result
	}
	return result
}

// mayMatchFile reports whether a pattern may match the file with this absolute name. It compares only the base and the last
// name of a pattern. If in doubt, it returns true.
func (q *Query) mayMatchFile(name string) bool {
	return slices.ContainsFunc(q.Patterns, func(text string) bool {
		p := fileset.Parse(q.Dir, text)
		switch last := path.Base(p.Rest); {
		case disk.IsWithin(name, p.String()), strings.Contains(p.Rest, ".."), strings.Contains(text, `\`):
			return true
		case !disk.IsWithin(name, p.Base):
			return false
		case strings.ContainsAny(path.Dir(p.Rest), "[{") && strings.ContainsAny(last, "]}"): // the last slash may be inside braces or brackets
			return true
		default:
			return doublestar.MatchUnvalidated(last, path.Base(name))
		}
	})
}

// patternIndex holds patterns by their Base. Each directory above a Base has an entry too, which may be empty.
type patternIndex map[string][]fileset.Pattern

func newPatternIndex(patterns []fileset.Pattern) patternIndex {
	x := make(patternIndex, len(patterns))
	for _, p := range patterns {
		x[p.Base] = append(x[p.Base], p)
		for dir := path.Dir(p.Base); !x.hasBaseWithin(dir); dir = path.Dir(dir) {
			x[dir] = nil
		}
	}
	return x
}

// hasBaseWithin reports whether a pattern starts at or below dir.
func (x patternIndex) hasBaseWithin(dir string) bool {
	_, ok := x[dir]
	return ok
}

// listAbove returns the patterns that start at or above name, which is clean and absolute. No other pattern can match name.
func (x patternIndex) listAbove(name string) (patterns []fileset.Pattern) {
	for ; len(name) > 1; name = name[:max(0, strings.LastIndexByte(name, '/'))] {
		patterns = append(patterns, x[name]...)
	}
	return append(patterns, x["/"]...)
}
