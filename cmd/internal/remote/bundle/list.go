package bundle

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/settle-cm/settle/cmd/internal/bounded"
	"github.com/settle-cm/settle/model"
)

// IgnoreFile stands at the top of a directory, and names what its bundle leaves out. It is
// written like .gitignore.
const IgnoreFile = ".settleignore"

// Entry is a file, a directory or a link of a bundle.
type Entry struct {
	Name string      // from the top, with slashes
	Type fs.FileMode // the type bits

	From string `json:"-"` // where it is read, through links, if that is not its place in the directory
	Link string `json:"-"` // the target of a link that exists only in the bundle
}

// List returns the entries that a bundle of a directory holds, in their order: all but .git
// at the top and what the ignore file names.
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
	keeps       bool // it began with !
	directories bool // it ended with /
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
	case strings.Contains(text, "\x00"): // no pattern would match, and everything would be sent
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
	if strings.HasSuffix(line, "/**") { // the entries, and not the directory itself
		line += "/*"
	}
	p.glob = strings.TrimPrefix(strings.TrimPrefix(line, "./"), "/")
	return p
}

// Ignore reports whether the last pattern that matches leaves an entry out.
func (ps Patterns) Ignore(name string, isDir bool) bool {
	p := ps.last(name, isDir)
	return p != nil && !p.keeps
}

// Keep reports whether the last pattern that matches begins with !.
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
