// Package sources remembers from which sources a package index was last read, and when.
// Neither apt nor dnf records that: their files also change in an update that fails.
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

// pending is the line of a record whose update has not succeeded.
const pending = "pending"

// Record is a file beside a package index. Its time is that of the last successful update,
// and its lines name the files that this update has read.
type Record struct {
	Path     string
	Patterns []string // match the files that name repositories
}

// List returns the files that name repositories now.
func (r Record) List() []packages.Source {
	var all []packages.Source
	for _, pattern := range r.Patterns {
		paths, _ := filepath.Glob(pattern) // the patterns are the program's own, and well-formed
		for _, path := range paths {
			if text, err := os.ReadFile(path); err == nil {
				all = append(all, packages.Source{Path: path, Sum: fmt.Sprintf("%x", sha256.Sum256(text))})
			}
		}
	}
	return all
}

// Changed returns the sources that the last successful update has not read. Without a
// record, these are the files that were written after since.
func (r Record) Changed(since time.Time) []packages.Source {
	lines, ok := r.read()
	return slices.DeleteFunc(r.List(), func(s packages.Source) bool {
		if ok {
			return slices.Contains(lines, format(s))
		}
		return !ChangeTime(s.Path).After(since)
	})
}

// Time returns the time of the last successful update, and whether a later one has failed or
// was killed. Without a record it is the zero time.
func (r Record) Time() (last time.Time, failedSince bool) {
	lines, ok := r.read()
	info, err := os.Stat(r.Path)
	if !ok || err != nil {
		return time.Time{}, false
	}
	return info.ModTime(), slices.Contains(lines, pending)
}

// Begin keeps the facts that an update destroys: when the index
// was read, and which of the sources it lacks.
func (r Record) Begin(last time.Time, all, lacking []packages.Source) error {
	if last.IsZero() {
		last = time.Unix(1, 0) // Chtimes takes the zero time for "unchanged"
	}
	if err := r.write(pending+"\n", all, lacking); err != nil {
		return err
	}
	return os.Chtimes(r.Path, last, last)
}

// Succeed records an update that has read all sources except the lacking ones.
func (r Record) Succeed(all, lacking []packages.Source) error { return r.write("", all, lacking) }

// write writes in place: a record that is cut short only causes one more update.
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
		err = os.Chmod(r.Path, 0o644) // a plan without root reads it, whatever the umask is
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

// Unread returns the error of an update that has left sources unread.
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

// UnreadFiles returns the files that name the unread sources.
func (e unreadError) UnreadFiles() []string { return e.paths }
