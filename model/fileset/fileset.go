// Package fileset compares paths with the patterns under `inputs` and `generates` of a command, without reading the disk.
// The loader uses it to order commands, and providers/inputs to skip files. Start at Pattern and Set.
package fileset

import (
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
)

const wildcards = "*?[{"

// Pattern is an absolute path or glob. It has two parts, so that a character such as [ in the name of the project's
// directory is not a wildcard.
type Pattern struct {
	Base string // the clean path before the first name with a wildcard
	Rest string // the glob below Base; "" for a plain path
}

// Parse splits a valid path or glob. A relative text starts at dir.
func Parse(dir, text string) Pattern {
	p := Pattern{Base: path.Clean(text)}
	if strings.ContainsAny(p.Base, wildcards) {
		p.Base, p.Rest = doublestar.SplitPattern(p.Base)
	}
	if p.Rest == "**/*" || strings.HasSuffix(p.Rest, "/**/*") { // the same files as **
		p.Rest = strings.TrimSuffix(p.Rest, "/*")
	}
	if !path.IsAbs(p.Base) {
		p.Base = path.Join(dir, p.Base)
	}
	return p
}

// String joins both parts.
func (p Pattern) String() string { return path.Join(p.Base, p.Rest) }

// Tree returns the pattern for all files in the directories that p names. It returns false if the last name of p has a
// wildcard, as in *.o, because such a pattern stands only for files.
func (p Pattern) Tree() (Pattern, bool) {
	switch last := path.Base(p.Rest); {
	case last == "**":
		return p, true
	case strings.ContainsAny(last, "*?["):
		return p, false
	}
	return Pattern{p.Base, path.Join(p.Rest, "**")}, true
}

// HasExtension reports whether p is a plain path with a file extension, such as main.o. The leading dot of a hidden name
// such as .venv begins no extension.
func (p Pattern) HasExtension() bool {
	return p.Rest == "" && path.Ext(strings.TrimLeft(path.Base(p.Base), ".")) != ""
}

// cutBase returns name relative to p.Base, or false if name is outside.
func (p Pattern) cutBase(name string) (string, bool) {
	below, ok := strings.CutPrefix(name, strings.TrimSuffix(p.Base, "/"))
	if !ok || below == "" {
		return "", ok
	}
	return strings.CutPrefix(below, "/")
}

// match reports whether glob matches name. A name such as [id].ts also matches itself.
func match(glob, name string) bool { return glob == name || doublestar.MatchUnvalidated(glob, name) }

// coversDir reports whether p names dir, a directory above dir, or all files in one of these.
func (p Pattern) coversDir(dir string) bool {
	below, ok := p.cutBase(dir)
	if !ok || p.Rest == "" || p.Rest == "**" {
		return ok
	}
	glob := strings.TrimSuffix(p.Rest, "/**")
	for ; below != ""; below = below[:max(0, strings.LastIndexByte(below, '/'))] {
		if match(glob, below) {
			return true
		}
	}
	return false
}

// coversFile reports whether p matches the file or a directory above it.
func (p Pattern) coversFile(name string) bool {
	if strings.HasSuffix(p.Rest, "/**") {
		name = path.Dir(name)
	}
	return p.coversDir(name)
}

// selects reports whether p, as an item of `generates`, stands for the file.
func (p Pattern) selects(name string) bool {
	below, ok := p.cutBase(name)
	if !ok {
		return false
	}
	if _, isTree := p.Tree(); isTree {
		return p.coversFile(name)
	}
	return match(p.Rest, below)
}

// Exclusions are the items of a list that begin with !. Each excludes the files and directories that it matches.
type Exclusions []Pattern

// Cover reports whether the file or, with isDir, everything in the directory is excluded.
func (e Exclusions) Cover(name string, isDir bool) bool {
	covers := Pattern.coversFile
	if isDir {
		covers = Pattern.coversDir
	}
	return slices.ContainsFunc(e, func(p Pattern) bool { return covers(p, name) })
}

// Set is the files under `generates`. Its patterns match hidden files too, and a directory stands for all files in it.
type Set struct {
	Include []Pattern
	Exclude Exclusions
}

// Contains reports whether the file or, with isDir, everything in the directory is in s. Exclusions do not apply to a
// file that s names without a wildcard. s may be nil.
func (s *Set) Contains(name string, isDir bool) bool {
	switch {
	case s == nil:
		return false
	case isDir:
		return s.containsDir(name)
	case slices.Contains(s.Include, Pattern{Base: name}):
		return true
	}
	return slices.ContainsFunc(s.Include, func(p Pattern) bool { return p.selects(name) }) && !s.Exclude.Cover(name, false)
}

func (s *Set) containsDir(dir string) bool {
	return len(s.Exclude) == 0 && slices.ContainsFunc(s.Include, func(p Pattern) bool {
		_, isTree := p.Tree()
		return isTree && p.coversDir(dir)
	})
}

// Input is one path or pattern under `inputs`.
type Input struct {
	Pattern
	Exclude      Exclusions // empty for a plain path
	ExcludeInDir Exclusions // for a plain path: they apply to the files in it, if it is a directory

	// The loader sets these once it has decoded all resources.
	Generated    []*Set    // the outputs of the commands that may write a matching file, including the reader itself
	LaterWriters []string  // the ids of commands that may write an input of the reader, but that a cycle keeps it from waiting for
	WithHidden   []Pattern // the directory trees that other commands generate, in which hidden files match too
	ManagedFiles *Set      // the files that the manifest's `file` resources write; may be nil
}

// IsSource reports whether a file that matches the pattern, or is below the plain path, is neither excluded nor generated.
// in may be nil.
func (in *Input) IsSource(name string) bool {
	if in == nil {
		return true
	}
	if name != in.Base && in.ExcludeInDir.Cover(name, false) {
		return false
	}
	return !in.Exclude.Cover(name, false) && !slices.ContainsFunc(in.Generated, func(s *Set) bool { return s.Contains(name, false) })
}
