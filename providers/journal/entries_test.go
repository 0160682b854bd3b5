//go:build unix

package journal

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// file returns a path in the directory of the identity. The tests spell the names, because releases have stored them.
func (s Store) file(name string) string { return filepath.Join(s.Path(), name) }

func TestEachEntryHasANameOfItsOwn(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{"": true}
	for e, r := range layout {
		if seen[r.name] {
			t.Errorf("entry %d has the name %q", e, r.name)
		}
		seen[r.name] = true
	}
}

func TestNoEntryThatOthersMayWriteIsTrusted(t *testing.T) {
	t.Parallel()
	for e, r := range layout {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			s := newStore(t)
			open(t, s.Path(), 0o700)
			open(t, s.Dir, 0o700)
			path := s.Locate(Entry(e))
			if r.isDir {
				open(t, path, 0o700)
			} else {
				write(t, path, "")
			}
			if err := errors.Join(os.Chmod(path, 0o755), s.FindUntrusted(), os.Chmod(path, 0o757)); err != nil {
				t.Fatal(err)
			}
			_, unlocked := s.Lock(t.Context(), 0, apply("r1"))
			for _, err := range []error{s.FindUntrusted(), unlocked} {
				if err == nil || !strings.Contains(err.Error(), "others may write to "+path+";") {
					t.Errorf("the refusal is %v", err)
				}
			}
		})
	}
}

func TestWhatIsLeftToTheUser(t *testing.T) {
	t.Parallel()
	for path, want := range map[string]bool{
		".": true, ".key": true, ".key.new": true, ".leavers": true, ".backup/r1/etc/motd": true,
		"web/hold": true, "web/hold.new": true, "web/helpers.json": true, "web/undo/1/log": true, "web/runs/mine.json": true,
		"plan.json": false, "hold": false, "web/.key": false, "web/hold.json": false, "web/reports/hold": false,
	} {
		if IsOwn(path) != want {
			t.Errorf("IsOwn(%q) is %t", path, !want)
		}
	}
}
