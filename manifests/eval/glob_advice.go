package eval

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
)

// adviseOnDirectory returns the suggestion for a pattern of files() whose directory cannot be read.
func (m *globMatcher) adviseOnDirectory() string {
	const relative = "a pattern is relative to the file that has it, and "
	if m.needsExisting {
		return relative + "matches only existing templates; if a command generates them, create the directory first"
	}
	return relative + "matches existing files and the paths under generates of the commands above it"
}

// adviseOnNoMatch returns the suggestion for a pattern of files() that matches none of names, which are the files below base.
// rest is the part of the pattern below base.
func adviseOnNoMatch(base, rest string, names []string) string {
	find := func(pattern string) string {
		at := slices.IndexFunc(names, func(name string) bool { return doublestar.MatchUnvalidated(pattern, name) })
		if at < 0 {
			return ""
		}
		return names[at]
	}
	const allow = "; to allow no match, write files(PATTERN, [])"
	if name := find(rest); name != "" {
		return fmt.Sprintf("for a hidden file such as %s, %s", path.Join(base, name), suggestHidden(base, rest, name)) + allow
	}
	if name := find(rest + "/**"); name != "" && !isHidden(name) {
		return fmt.Sprintf("files lists no directories: write %q for the files in them, or list their names in brackets", path.Join(base, rest, "**")) + allow
	}
	return "to allow that, write files(PATTERN, [])"
}

// suggestHidden returns what to write in place of a pattern that has skipped the hidden file name.
func suggestHidden(base, rest, name string) string {
	if dotted := addDot(rest); matchesName(dotted, name) {
		return fmt.Sprintf("write %q", path.Join(base, dotted))
	}
	return `write a pattern such as ".*/**", or list the files in brackets`
}

// addDot returns the pattern for the hidden names that pattern skips.
func addDot(pattern string) string {
	dir, last := path.Split(pattern)
	if last == "**" || strings.HasSuffix(pattern, "**/*") {
		return strings.TrimSuffix(pattern, "/*") + "/.*/**" // hidden files, and the files in hidden directories
	}
	return dir + "." + last
}

// recordIntendedExclusion sets m.excluded to a matched path that an item of the unused fallback of files() names.
func (m *globMatcher) recordIntendedExclusion(paths []string, fallback []any) {
	for _, item := range fallback {
		text, _ := item.(string)
		pattern := strings.TrimPrefix(text, "!")
		for _, file := range paths {
			if file == pattern || doublestar.MatchUnvalidated(pattern, file) || doublestar.MatchUnvalidated(pattern, path.Base(file)) {
				m.excluded, m.excludedBy = file, text
				return
			}
		}
	}
}
