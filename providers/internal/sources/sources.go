// Package sources records when the package index was last updated successfully, and from which repository files
// ("sources"). The apt and dnf providers need this because the package managers' own files also change in a failed update.
// Start with Record.
package sources

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model/packages"
)

// pending is the line in a Record that marks an update that started but has not succeeded.
const pending = "pending"

// Record is a file stored next to a package index. Its modification time is the time of the last successful update, and its
// lines list the repository files that the update read.
type Record struct {
	Path     string
	Patterns []string // globs for the repository files
}

// List returns the current repository files with their checksums.
func (r Record) List() []packages.Source {
	var all []packages.Source
	for _, pattern := range r.Patterns {
		paths, _ := filepath.Glob(pattern) // the patterns are constants, and well-formed
		for _, path := range paths {
			if text, err := os.ReadFile(path); err == nil {
				all = append(all, packages.Source{Path: path, Sum: fmt.Sprintf("%x", sha256.Sum256(text))})
			}
		}
	}
	return all
}

// Changed returns the repository files that are new or changed since the last successful update. If the record is missing,
// it returns the files written after since.
func (r Record) Changed(since time.Time) []packages.Source {
	lines, ok := r.read()
	return slices.DeleteFunc(r.List(), func(s packages.Source) bool {
		if ok {
			return slices.Contains(lines, format(s))
		}
		return !ChangeTime(s.Path).After(since)
	})
}

// Time returns the time of the last successful update, and whether a later update failed or was killed. If the record is
// missing, it returns the zero time.
func (r Record) Time() (last time.Time, failedSince bool) {
	lines, ok := r.read()
	info, err := os.Stat(r.Path)
	if !ok || err != nil {
		return time.Time{}, false
	}
	return info.ModTime(), slices.Contains(lines, pending)
}

// Begin is called before an update. It saves what a failed update would obscure: the time of the last successful update,
// and which repository files are missing from the index.
func (r Record) Begin(last time.Time, all, lacking []packages.Source) error {
	if last.IsZero() {
		last = time.Unix(1, 0) // Chtimes treats the zero time as "leave unchanged"
	}
	if err := r.write(pending+"\n", all, lacking); err != nil {
		return err
	}
	return os.Chtimes(r.Path, last, last)
}

// Succeed records a successful update that read all repository files except lacking.
func (r Record) Succeed(all, lacking []packages.Source) error { return r.write("", all, lacking) }

// write is not atomic, because a truncated record only causes an extra update.
func (r Record) write(text string, all, lacking []packages.Source) error {
	var b strings.Builder
	b.WriteString(text)
	for _, s := range all {
		if !slices.Contains(lacking, s) {
			b.WriteString(format(s) + "\n")
		}
	}
	err := os.MkdirAll(filepath.Dir(r.Path), 0o755)
	if err == nil {
		err = os.WriteFile(r.Path, []byte(b.String()), 0o644)
	}
	if err == nil {
		err = os.Chmod(r.Path, 0o644) // a non-root plan must be able to read it, whatever the umask
	}
	if err != nil {
		return fmt.Errorf("record the update of the index: %w", err)
	}
	return nil
}

func (r Record) read() (lines []string, ok bool) {
	text, err := os.ReadFile(r.Path)
	return strings.Split(string(text), "\n"), err == nil
}

func format(s packages.Source) string { return s.Sum + " " + s.Path }

// Unread wraps an update's error with packages.ErrUnreadSource and the unread repository files. If there are none, it
// returns err.
func Unread(unread []packages.Source, err error) error {
	if len(unread) == 0 {
		return err
	}
	paths := make([]string, len(unread))
	for i, s := range unread {
		paths[i] = s.Path
	}
	return unreadError{packages.Because(packages.ErrUnreadSource, fmt.Errorf("%w (from %s)", err, strings.Join(paths, ", "))), paths}
}

type unreadError struct {
	error
	paths []string
}

func (e unreadError) Unwrap() error { return e.error }

// UnreadFiles returns the repository files that the update did not read.
func (e unreadError) UnreadFiles() []string { return e.paths }
