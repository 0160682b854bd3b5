package journal

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/settle-cm/settle/providers/replace"
)

// finalMark is appended to the rename marker of name B when a manifest is renamed from A to B and back to A. Checkouts that
// still use B have `renamed_from: A`, and must not take over the state again.
const finalMark = "\nfinal"

// Named returns the store of another manifest in the same state directory.
func (s Store) Named(identity string) Store {
	s.Identity = identity
	return s
}

// HasState reports whether the manifest has been applied under this name.
func (s Store) HasState() bool {
	info, err := os.Lstat(s.Locate(journalFile))
	return err == nil && info.Size() > 0 || s.hasReports()
}

// IsIdleSince reports whether the journal exists and was last written before since.
func (s Store) IsIdleSince(since time.Time) bool {
	info, err := os.Lstat(s.Locate(journalFile))
	return err == nil && info.ModTime().Before(since)
}

// markerFile returns the path of the rename marker, which contains the manifest's new name.
func (s Store) markerFile() string { return filepath.Join(s.Locate(renamedDir), escape(s.Identity)) }

// ReadNewName returns the name that this manifest was renamed to, or "".
func (s Store) ReadNewName() string {
	text, _ := readFile(s.markerFile()) // usually there is no marker
	return strings.TrimSuffix(string(text), finalMark)
}

// IsGivenUpForGood reports whether the manifest was renamed from this name back to its previous name. Such a name cannot
// take over the state again.
func (s Store) IsGivenUpForGood() bool {
	text, _ := readFile(s.markerFile()) // usually there is no marker
	return strings.HasSuffix(string(text), finalMark)
}

// FollowRenames follows rename markers, and returns the store that now has this manifest's state.
func (s Store) FollowRenames() Store {
	for seen := map[string]bool{}; !seen[s.Identity]; {
		seen[s.Identity] = true
		if name := s.ReadNewName(); name != "" && !s.HasState() {
			s.Identity = name
		}
	}
	return s
}

// MayGoTo reports whether the store has state that may be moved to identity: no rename marker points to a different name.
func (s Store) MayGoTo(identity string) bool {
	name := s.ReadNewName()
	return s.HasState() && (name == "" || name == identity)
}

// GiveUp marks this name as renamed to identity. It does nothing if the store has state, or was already renamed to a third
// name.
func (s Store) GiveUp(identity string) error {
	if name := s.ReadNewName(); name != "" && name != identity || s.HasState() {
		return nil
	}
	return s.markRenamed(identity)
}

func (s Store) markRenamed(identity string) error {
	if s.ReadNewName() == identity {
		return nil
	}
	if s.Named(identity).ReadNewName() == s.Identity {
		identity += finalMark
	}
	path := s.markerFile()
	err := makeDir(filepath.Dir(path))
	if err == nil {
		err = replaceFile(path, []byte(identity))
	}
	if err != nil {
		return s.explain("save state", path, err)
	}
	return nil
}

// Rename moves the whole state to identity, which must have none, and keeps the lock. It writes the rename marker first,
// and then renames the directory in one step. So after a crash the old name is refused, and the new name finds the state.
func (j *Journal) Rename(identity string) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	from, to := j.store, j.store.Named(identity)
	if err := from.markRenamed(identity); err != nil {
		return err
	}
	if err := to.makeRoom(from); err != nil {
		return to.explain("rename state", to.Path(), err)
	}
	if err := j.moveTo(to.Path()); err != nil {
		return err
	}
	j.store = to
	return nil
}

// makeRoom deletes the files of a store that has no state, such as refused runs, so that coming can take its name. An
// existing pause is moved to coming.
func (s Store) makeRoom(coming Store) error {
	if s.ReadNewName() == "" { // a pause under a previous name is stale; see package migrate
		if err := os.Rename(s.pauseFile(false), coming.pauseFile(false)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if err := os.RemoveAll(s.Path()); err != nil {
		return err
	}
	return os.RemoveAll(s.markerFile())
}

// Retire archives a state whose objects were adopted by the manifest identity. The directory is moved next to the rename
// marker, with the run id as a suffix.
func (j *Journal) Retire(identity, run string) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	if err := j.store.markRenamed(identity); err != nil {
		return err
	}
	return j.moveTo(j.store.markerFile() + "." + run)
}

// moveTo moves the state directory of a renamed manifest to path.
func (j *Journal) moveTo(path string) error {
	s := j.store
	err := os.Rename(s.Path(), path)
	if errors.Is(err, syscall.EXDEV) {
		err = j.moveByLinks(path)
	}
	if err == nil {
		err = replace.SyncDir(s.Dir)
	}
	if err != nil {
		return s.explain("rename state", s.Path(), err)
	}
	return nil
}
