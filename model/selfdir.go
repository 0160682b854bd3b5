package model

import (
	"slices"
	"strings"
)

// SelfDirs maps the absolute directories that ${self.dir} has inserted into a resource to their paths relative to the
// manifest's directory. That directory itself stands for all directories below it. Digests use the relative paths, so that
// another checkout, or a host's temporary copy of the project, does not look like an edit.
type SelfDirs map[string]string

// MakeRelative returns text for a digest, with each directory replaced by a marker and its relative path.
func (dirs SelfDirs) MakeRelative(text string) string {
	return dirs.Replace(text, func(dir string) string { return "\x00" + dirs[dir] })
}

// Replace replaces each directory in text by the result of by. It skips a match within another path, such as /app in
// /var/lib/app or /app-data.
func (dirs SelfDirs) Replace(text string, by func(dir string) string) string {
	if len(dirs) == 0 {
		return text
	}
	var out strings.Builder
	copied := 0
	for at := 0; at < len(text); at++ {
		if dir := dirs.findAt(text, at); dir != "" {
			out.WriteString(text[copied:at] + by(dir))
			copied = at + len(dir)
			at = copied - 1
		}
	}
	if copied == 0 {
		return text
	}
	return out.String() + text[copied:]
}

// Contains reports whether path is one of the directories, or below one.
func (dirs SelfDirs) Contains(path string) bool { return path != "" && dirs.findAt(path, 0) != "" }

// findAt returns the longest directory that begins a path at an offset of text, or "".
func (dirs SelfDirs) findAt(text string, at int) (found string) {
	if text[at] != '/' {
		return ""
	}
	for dir := range dirs {
		rest, ok := strings.CutPrefix(text[at:], dir)
		endsName := rest == "" || !isNameRune(rune(rest[0]))
		if ok && endsName && len(dir) > len(found) {
			found = dir
		}
	}
	if found == "" || !beginsPath(text[:at]) {
		return ""
	}
	return found
}

// beginsPath reports whether an absolute path can begin after text. It can follow an option directly, as in -I/app.
func beginsPath(text string) bool {
	before := strings.TrimRightFunc(text, isNameRune)
	word := text[len(before):]
	return word == "" || word[0] == '-' && !strings.HasSuffix(before, "/")
}

func isNameRune(r rune) bool {
	isAlphanumeric := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9'
	return isAlphanumeric || r > '~' || slices.Contains([]rune{'.', '_', '-'}, r)
}
