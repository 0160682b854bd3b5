package journal

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/settle-cm/settle/providers/replace"
)

// finalMark follows in the marker of a name that was given up on the way back to a former one. Its checkouts
// all have renamed_from, and must not take the state again.
const finalMark = "\nfinal"

// Named returns the store of another identity in the same state directory.
func (s Store) Named(identity string) Store {
	s.Identity = identity
	return s
}

// HasState reports whether an apply has run under the identity.
func (s Store) HasState() bool {
	info, err := os.Lstat(s.Locate(journalFile))
	return err == nil && info.Size() > 0 || s.hasReports()
}

// IsIdleSince reports whether the identity has a journal to which nothing has been written since a time.
func (s Store) IsIdleSince(since time.Time) bool {
	info, err := os.Lstat(s.Locate(journalFile))
	return err == nil && info.ModTime().Before(since)
}

// markerFile returns the marker of a name that a manifest has given up. The marker holds the new name.
func (s Store) markerFile() string { return filepath.Join(s.Locate(renamedDir), escape(s.Identity)) }

// ReadNewName returns the name for which the identity was given up, or "".
func (s Store) ReadNewName() string {
	text, _ := readFile(s.markerFile()) // most names have none
	return strings.TrimSuffix(string(text), finalMark)
}

// IsGivenUpForGood reports whether the identity was given up on the way back to its own former name.
func (s Store) IsGivenUpForGood() bool {
	text, _ := readFile(s.markerFile()) // as above
	return strings.HasSuffix(string(text), finalMark)
}

// FollowRenames returns the store that has the state of the identity by now.
func (s Store) FollowRenames() Store {
	for seen := map[string]bool{}; !seen[s.Identity]; {
		seen[s.Identity] = true
		if name := s.ReadNewName(); name != "" && !s.HasState() {
			s.Identity = name
		}
	}
	return s
}

// MayGoTo reports whether the identity has a state that is not promised to another name than this one.
func (s Store) MayGoTo(identity string) bool {
	name := s.ReadNewName()
	return s.HasState() && (name == "" || name == identity)
}

// GiveUp says that an identity without a state is given up for another one, unless it has been given up for a third.
func (s Store) GiveUp(identity string) error {
	if name := s.ReadNewName(); name != "" && name != identity || s.HasState() {
		return nil
	}
	err := s.markRenamed(identity)
	if err == nil {
		s.leavePause(identity)
	}
	return err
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

// Rename gives the whole state to an identity that has none, and keeps the lock. The marker comes first, and
// one rename of the directory follows. So after a kill the former name is refused, and the new name finds the state.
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
	if err := from.moveTo(to.Path(), identity); err != nil {
		return err
	}
	j.store = to
	return nil
}

// makeRoom removes what an identity without a state has, such as its refused runs. Its pause goes to the state that is coming.
func (s Store) makeRoom(coming Store) error {
	if s.ReadNewName() == "" { // else the pause is that of moveTo
		if err := os.Rename(s.pauseFile(false), coming.pauseFile(false)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if err := os.RemoveAll(s.Path()); err != nil {
		return err
	}
	return os.RemoveAll(s.markerFile())
}

// Retire ends a state whose objects another identity has adopted. It stays beside its marker, under the id of that run.
func (j *Journal) Retire(identity, run string) error {
	if err := j.store.markRenamed(identity); err != nil {
		return err
	}
	return j.store.moveTo(j.store.markerFile()+"."+run, identity)
}

// moveTo moves the directory of a state that has got a new name.
func (s Store) moveTo(path, identity string) error {
	err := os.Rename(s.Path(), path)
	if err == nil {
		err = replace.SyncDir(s.Dir)
	}
	if err != nil {
		return s.explain("rename state", s.Path(), err)
	}
	s.leavePause(identity)
	return nil
}

// leavePause stops settle 0.5, which knows no marker.
func (s Store) leavePause(identity string) {
	if pause, _ := s.readPause(false); pause == nil && makeDir(s.Path()) == nil {
		_ = s.pause(Pause{By: "settle", Reason: "the manifest has been renamed to " + identity, Since: time.Now()}, false) // the marker is enough for this release
	}
}
