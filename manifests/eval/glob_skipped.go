package eval

import (
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/settle-cm/settle/model"
)

// ignoredNames matches the files that only keep an empty directory in git, and the swap, lock and backup files of editors.
const ignoredNames = "{.keep,.gitkeep,.*.sw[a-p],.sw[a-p],*.kate-swp,.#*,#*#,*~,*.bak}"

// wildcardEscaper turns a path into a pattern that matches only this path.
var wildcardEscaper = strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`, "{", `\{`)

// listSkipped implements model.FileLoop.ListSkipped for one pattern that Match has accepted.
func (m *globMatcher) listSkipped(dir, pattern string) (skipped []model.SkippedPath) {
	base, rest := doublestar.SplitPattern(path.Clean(pattern))
	names := m.listed[filepath.Join(dir, base)]
	gitFiles := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !isInGit(name) })
	isSeen, matchesGit := map[string]bool{}, map[string]bool{}
	for _, name := range names {
		if isInGit(name) || doublestar.MatchUnvalidated(ignoredNames, path.Base(name)) {
			continue
		}
		top := findSkippedPart(rest, name)
		if top == "" || isSeen[top] || m.hasMatched(filepath.Join(dir, base, top)) {
			continue
		}
		isSeen[top] = true
		wider := widen(rest, name)
		if _, isKnown := matchesGit[wider]; !isKnown {
			matchesGit[wider] = slices.ContainsFunc(gitFiles, func(file string) bool { return matchesName(wider, file) })
		}
		s := model.SkippedPath{Path: path.Join(base, top), Pattern: pattern, Wider: path.Join(base, wider)}
		if top != name {
			s.Path += "/"
		}
		if wider == "" || matchesGit[wider] {
			if s.Wider = wildcardEscaper.Replace(s.Path); top != name {
				s.Wider += "**"
			}
		}
		skipped = append(skipped, s)
	}
	return skipped
}

func isInGit(name string) bool { return strings.Contains("/"+name+"/", "/.git/") }

// findSkippedPart returns the hidden file or directory that keeps pattern from matching name. It
// returns "" if the pattern matches the file, or has another reason not to.
func findSkippedPart(pattern, name string) string {
	if matchesName(pattern, name) {
		return ""
	}
	matchesIfVisible := doublestar.MatchUnvalidated(pattern, name)
	parts := strings.Split(name, "/")
	for n, part := range parts {
		top := strings.Join(parts[:n+1], "/")
		if matchesIfVisible && isHidden(part) || !matchesIfVisible && doublestar.MatchUnvalidated(pattern, top) {
			return top
		}
	}
	return ""
}

// widen returns a variant of pattern that matches the skipped file name, or "" if it finds none.
func widen(pattern, name string) string {
	dotted := addDot(pattern)
	for _, wider := range []string{dotted, pattern + "/**", dotted + "/**"} {
		if matchesName(wider, name) {
			return wider
		}
	}
	return ""
}
