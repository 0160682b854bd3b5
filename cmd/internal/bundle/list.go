package bundle

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/settle-cm/settle/model"
)

// IgnoreFile stands at the top of a directory, and names what its bundle leaves out. It is
// written like .gitignore.
const IgnoreFile = ".settleignore"

// Entry is a file, a directory or a link of a bundle.
type Entry struct {
	Name string      // from the top, with slashes
	Type fs.FileMode // the type bits
}

// List returns the entries that a bundle of a directory holds, in their order: all but .git
// at the top and what the ignore file names.
func List(root *os.Root, limits Limits) ([]Entry, error) {
	patterns, err := readPatterns(root)
	if err != nil {
		return nil, err
	}
	var entries []Entry
	err = fs.WalkDir(root.FS(), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fmt.Errorf("%s: %w", name, model.WithoutPath(err))
		case name == ".":
		case name == ".git" || isIgnored(patterns, name, d.IsDir()):
			if d.IsDir() {
				return fs.SkipDir
			}
		case len(entries) == limits.Entries:
			return fmt.Errorf("%s: a bundle holds at most %d entries", name, limits.Entries)
		default:
			entries = append(entries, Entry{name, d.Type()})
		}
		return nil
	})
	return entries, err
}

// Files returns the names of the regular files that a bundle of dir holds.
func Files(dir string) ([]string, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	entries, err := List(root, DefaultLimits)
	var names []string
	for _, entry := range entries {
		if entry.Type.IsRegular() {
			names = append(names, entry.Name)
		}
	}
	return names, err
}

// pattern is one line of the ignore file.
type pattern struct {
	glob        string
	keeps       bool // it began with !
	directories bool // it ended with /
}

func readPatterns(root *os.Root) ([]pattern, error) {
	data, err := root.ReadFile(IgnoreFile)
	text := strings.TrimPrefix(string(data), "\uFEFF")
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("%s: %w", IgnoreFile, model.WithoutPath(err))
	case strings.Contains(text, "\x00"): // no pattern would match, and everything would be sent
		return nil, fmt.Errorf("%s is not UTF-8 text: save it as UTF-8", IgnoreFile)
	}
	var patterns []pattern
	for i, line := range strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		p := parsePattern(line)
		if !doublestar.ValidatePattern(p.glob) {
			return nil, fmt.Errorf("%s:%d: %q is not a valid pattern: write \\[ for a bracket", IgnoreFile, i+1, line)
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

// isIgnored reports what the last pattern that matches says.
func isIgnored(patterns []pattern, name string, isDir bool) bool {
	ignored := false
	for _, p := range patterns {
		if (isDir || !p.directories) && doublestar.MatchUnvalidated(p.glob, name) {
			ignored = !p.keeps
		}
	}
	return ignored
}
