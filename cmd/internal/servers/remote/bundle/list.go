package bundle

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// IgnoreFile is the file, at the top of a directory, that lists what to exclude from the bundle. It uses .gitignore syntax.
const IgnoreFile = ".settleignore"

// Entry is a file, directory or symlink in a bundle.
type Entry struct {
	Name string      // slash-separated path from the bundle's root
	Type fs.FileMode // the type bits

	From string `json:"-"` // if set, the path to read instead of Name, following symlinks
	Link string `json:"-"` // target of a symlink that exists only in the bundle
}

// List returns the entries to bundle from root, in walk order. It excludes the top-level .git and whatever .settleignore
// matches.
func List(root *os.Root, limits Limits) ([]Entry, error) {
	patterns, err := ReadPatterns(root, IgnoreFile)
	if err != nil {
		return nil, err
	}
	var entries []Entry
	err = fs.WalkDir(root.FS(), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fmt.Errorf("%s: %w", name, model.WithoutPath(err))
		case name == ".":
		case name == ".git" || patterns.Ignore(name, d.IsDir()):
			if d.IsDir() {
				return fs.SkipDir
			}
		case len(entries) == limits.Entries:
			return fmt.Errorf("%s: a bundle holds at most %d entries", name, limits.Entries)
		default:
			entries = append(entries, Entry{Name: name, Type: d.Type()})
		}
		return nil
	})
	return entries, err
}

// pattern is one line of the ignore file.
type pattern struct {
	glob        string
	keeps       bool // the line began with !
	directories bool // the line ended with /
}

// Patterns are the lines of an ignore file.
type Patterns []pattern

func readIgnoreFile(root *os.Root, name string) ([]byte, error) {
	file, err := root.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return bounded.Read(file, bounded.Text)
}

// ReadPatterns reads an ignore file, which may be missing.
func ReadPatterns(root *os.Root, file string) (Patterns, error) {
	data, err := readIgnoreFile(root, file)
	text := strings.TrimPrefix(string(data), "\uFEFF")
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("%s: %w", file, model.WithoutPath(err))
	case strings.Contains(text, "\x00"): // no pattern would match, so all files would be sent
		return nil, fmt.Errorf("%s is not UTF-8 text: save it as UTF-8", file)
	}
	var patterns []pattern
	for i, line := range strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		p := parsePattern(line)
		if !doublestar.ValidatePattern(p.glob) {
			return nil, fmt.Errorf("%s:%d: %q is not a valid pattern: write \\[ for a bracket", file, i+1, line)
		}
		patterns = append(patterns, p)
	}
	return patterns, nil
}

func parsePattern(line string) pattern {
	var p pattern
	line, p.keeps = strings.CutPrefix(line, "!")
	line, p.directories = strings.CutSuffix(line, "/")
	if !strings.Contains(line, "/") {
		line = "**/" + line
	}
	if strings.HasSuffix(line, "/**") { // match the contents, but not the directory itself
		line += "/*"
	}
	p.glob = strings.TrimPrefix(strings.TrimPrefix(line, "./"), "/")
	return p
}

// Ignore reports whether name is excluded. The last matching pattern decides.
func (ps Patterns) Ignore(name string, isDir bool) bool {
	p := ps.last(name, isDir)
	return p != nil && !p.keeps
}

// Keep reports whether name is explicitly included: the last matching pattern begins with !.
func (ps Patterns) Keep(name string, isDir bool) bool {
	p := ps.last(name, isDir)
	return p != nil && p.keeps
}

func (ps Patterns) last(name string, isDir bool) (last *pattern) {
	for i, p := range ps {
		if (isDir || !p.directories) && doublestar.MatchUnvalidated(p.glob, name) {
			last = &ps[i]
		}
	}
	return last
}
