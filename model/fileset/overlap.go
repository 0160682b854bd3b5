package fileset

import (
	"path"
	"slices"
	"strings"
)

// These limits bound the time for one comparison. A more complex pattern counts as matching everything below its Base.
const (
	maxAlternatives = 32
	maxGlobLength   = 256
)

// MayOverlap reports whether a file may match both patterns. If in doubt, it returns true. A plain path counts as a
// directory only if the other pattern starts in it.
func (p Pattern) MayOverlap(other Pattern) bool {
	if len(p.Base) > len(other.Base) || p.Base == other.Base && other.Rest == "" {
		p, other = other, p
	}
	below, ok := p.cutBase(other.Base)
	if !ok || p.Rest == "" {
		return ok
	}
	others := other.listAlternatives()
	for _, a := range p.listAlternatives() {
		for _, b := range others {
			if mayMatchSamePath(splitNames(a), splitNames(path.Join(below, b))) {
				return true
			}
		}
	}
	return false
}

// splitNames splits a glob at its slashes. A final ** needs at least one name, which becomes a separate *.
func splitNames(glob string) []string {
	names := strings.Split(glob, "/")
	if names[len(names)-1] == "**" {
		return append(names, "*")
	}
	return names
}

// mayMatchSamePath compares two globs name by name.
func mayMatchSamePath(a, b []string) bool {
	row := make([]bool, len(b)+1) // row[j]: one path can reach the current name of a, and name j of b
	row[0] = true
	for _, x := range a {
		next := make([]bool, len(b)+1)
		for j, y := range b {
			switch {
			case !row[j]:
			case x == "**" || y == "**": // it ends here, or consumes the other name
				row[j+1] = true
				next[j] = true
			case mayMatchSameName(x, y):
				next[j+1] = true
			}
		}
		row = next
	}
	return row[len(b)]
}

// mayMatchSameName compares two globs for one name. If both have wildcards, it compares their literal beginnings and ends.
func mayMatchSameName(a, b string) bool {
	const special = `*?[]\`
	i, j := strings.IndexAny(a, special), strings.IndexAny(b, special)
	switch {
	case i < 0:
		return match(b, a)
	case j < 0:
		return match(a, b)
	}
	endA, endB := a[strings.LastIndexAny(a, special)+1:], b[strings.LastIndexAny(b, special)+1:]
	return a[:min(i, j)] == b[:min(i, j)] && (strings.HasSuffix(endA, endB) || strings.HasSuffix(endB, endA))
}

// listAlternatives returns globs without braces that together match at least what p.Rest matches.
func (p Pattern) listAlternatives() (globs []string) {
	everything := []string{"**"}
	if len(p.Rest) > maxGlobLength {
		return everything
	}
	for queue := []string{p.Rest}; len(queue) > 0; queue = queue[1:] {
		glob := queue[0]
		start := strings.LastIndexByte(glob, '{')
		if start < 0 {
			globs = append(globs, glob)
			continue
		}
		choices, after, _ := strings.Cut(glob[start+1:], "}")
		for choice := range strings.SplitSeq(choices, ",") {
			queue = append(queue, glob[:start]+choice+after)
		}
		if strings.ContainsAny(glob, `[\`) || len(globs)+len(queue) > maxAlternatives { // a brace after [ or \ may be literal
			return everything
		}
	}
	return globs
}

// CoverPattern reports whether every file that p matches is excluded. If in doubt, it returns false.
func (e Exclusions) CoverPattern(p Pattern) bool {
	switch {
	case len(e) == 0:
		return false
	case slices.Contains(e, p), e.Cover(p.Base, true):
		return true
	case strings.ContainsAny(p.Rest, `[\`):
		return false
	}
	// The glob is tested as if it were a path. That is valid for exclusions in which only * can match its wildcards.
	e = slices.DeleteFunc(slices.Clone(e), func(x Pattern) bool { return strings.ContainsAny(x.Rest, `?[\`) })
	for _, glob := range p.listAlternatives() {
		glob = "/" + path.Join(splitNames(glob)...)
		for _, dirs := range []string{"/", "/*/", "/*/*/*/*/"} {
			if !e.Cover(path.Join(p.Base, strings.ReplaceAll(glob, "/**/", dirs)), false) {
				return false
			}
		}
	}
	return true
}

// MayOverlap reports whether s may contain a file that in matches. s may be nil.
func (s *Set) MayOverlap(in *Input) bool {
	if s == nil || s.Exclude.CoverPattern(in.Pattern) && !s.Contains(in.String(), false) {
		return false
	}
	return slices.ContainsFunc(s.Include, func(p Pattern) bool {
		tree, _ := p.Tree()
		return (p.MayOverlap(in.Pattern) || tree.MayOverlap(in.Pattern)) && !in.excludes(p)
	})
}

// excludes reports whether in leaves out every file that p matches. A plain path never excludes itself.
func (in *Input) excludes(p Pattern) bool {
	if name, isInside := in.cutBase(p.Base); isInside && name != "" && in.ExcludeInDir.CoverPattern(p) {
		return true
	}
	return in.Exclude.CoverPattern(p)
}
