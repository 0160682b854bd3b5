package server

import (
	"bufio"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/site"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
)

// ErrBusy means that another run is using the project directory, so it cannot be updated.
var ErrBusy = errors.New("another run uses an earlier version of the manifest's directory")

// Site is the host's copy of the project directory. Runs take a shared lock, and updates take an exclusive lock, so files
// never change during a run. Once an apply has used the directory, only an apply may update it; a plan with different files
// runs in a temporary copy.
type Site struct {
	wire.Site
	Dir  string // absolute path of the permanent directory
	Root string // directory that this run uses: Dir or the temporary copy

	// FindUses loads the manifest from root, which has only the controller's files, and returns the paths that its
	// resources use.
	FindUses func(root string) Uses
	Kept     []string // new paths of conflicting files that were moved aside

	home string
	lock *os.File // also stores the digest of the unpacked files
	copy *os.File // lock file of this run's temporary copy, or nil
	link *Link
}

// Uses lists the paths in the project directory that resources use.
type Uses struct {
	Sources []string // paths that are copied
	Others  []string // paths that are managed, or used as inputs
}

// OpenSite opens a project directory under home, settle's ssh directory on this host. For a manifest NAME, home has:
//
//   - sites/NAME: the project. Files from outside it are in bundle.Outside.
//   - sent/NAME: the list of uploaded files, which are the only files that an update may replace or remove.
//   - packs/NAME: an uploaded archive, until an apply uses it.
//   - kept/NAME/TIME: files that conflicted with project files. They are never removed.
//   - drained/NAME: a marker that exists while the `after` hook is owed.
//   - renamed/NAME: the previous name of a renamed manifest, under which its other paths stay.
func OpenSite(home string, wanted wire.Site, link *Link) (*Site, error) {
	s := &Site{Site: wanted, home: home, link: link}
	s.Dir = s.place("sites")
	for _, kind := range []string{"sites", "locks", "sent", "packs", "arriving"} {
		if err := os.MkdirAll(filepath.Dir(s.place(kind)), 0o700); err != nil {
			return nil, err
		}
	}
	var err error
	s.lock, err = os.OpenFile(s.place("locks"), os.O_RDWR|os.O_CREATE, 0o600)
	return s, err
}

// place returns this project's path in the subdirectory kind, such as "locks".
func (s *Site) place(kind string) string { return filepath.Join(s.home, kind, s.Name) }

// Enter installs the controller's files, and changes into their directory. The files do not change until Leave. An apply
// waits up to wait for runs that use a different version.
func (s *Site) Enter(ctx context.Context, applies bool, wait time.Duration) error {
	const pace, leastWait = 50 * time.Millisecond, time.Second // even a run that only compares files takes the lock
	var end time.Time
	for {
		isReady, err := s.prepare(applies)
		if isReady && err == nil {
			dir := bundle.Entrance(s.Root)
			return errors.Join(os.Chdir(dir), os.Setenv("PWD", dir))
		}
		_ = setLock(s.lock, unlocked) // on failure, process exit releases the lock
		switch {
		case err != nil:
			return fmt.Errorf("store the manifest's directory as %s: %w", s.Dir, err)
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case s.copy == nil:
			if err := s.receive(); err != nil {
				return fmt.Errorf("receive the manifest's directory: %w", err)
			}
			end = time.Now().Add(max(wait, leastWait))
		case time.Now().After(end):
			return ErrBusy
		default:
			time.Sleep(pace)
		}
	}
}

// Leave unlocks the project directory, and removes the temporary copy.
func (s *Site) Leave() {
	_ = setLock(s.lock, unlocked) // on failure, process exit releases the lock
	s.dropCopy()
}

// prepare takes the shared lock, updates the files if it can, and reports whether Root contains the controller's files.
func (s *Site) prepare(applies bool) (isReady bool, err error) {
	if err := setLock(s.lock, shared); err != nil {
		return false, fmt.Errorf("lock %s: %w", s.lock.Name(), err)
	}
	s.Root = s.Dir
	old := s.readRecord()
	switch {
	case old.Digest == s.Digest && s.verify(s.Dir) == nil:
		if applies && (!old.Applied || old.isGuessed) {
			err = s.writeRecord(record{Digest: s.Digest, Entries: s.Entries, Applied: true})
		}
		return true, err
	case s.copy == nil:
		return false, nil
	case (applies || !old.Applied) && setLock(s.lock, exclusive) == nil:
		if err := s.update(old, applies); err != nil {
			return false, err
		}
		s.dropCopy()
		return true, setLock(s.lock, shared)
	case applies:
		return false, nil
	}
	s.Root = s.unpacked()
	return true, errors.Join(s.showAdded(old), setLock(s.lock, unlocked))
}

// unpacked returns the path of the temporary copy. It has the same base name as Dir, because programs such as docker
// compose use that name.
func (s *Site) unpacked() string { return filepath.Join(filepath.Dir(s.copy.Name()), "files", s.Name) }

func readOrNil(path string) []byte {
	data, _ := os.ReadFile(path)
	return data
}

// unpack extracts and verifies the archive. It does not fsync, because every run verifies the files, and restores any lost
// in a power failure.
func (s *Site) unpack(packed io.Reader) error {
	root, err := os.OpenRoot(s.unpacked())
	if err != nil {
		return err
	}
	defer root.Close()
	const readSize = 64 << 10 // unbuffered, Extract would read and cache 4 KiB at a time
	if err := bundle.Extract(bufio.NewReaderSize(packed, readSize), root, "", site.Limits); err != nil {
		return err
	}
	return s.verify(s.unpacked())
}

// makeCopy creates this run's temporary directory, and removes directories left by killed runs.
func (s *Site) makeCopy() error {
	const mark = "run."
	others, _ := filepath.Glob(filepath.Join(s.home, "arriving", mark+"*", "lock")) // on a bad pattern, nothing is removed
	for _, other := range others {
		if file, err := os.OpenFile(other, os.O_RDWR, 0); err == nil {
			if setLock(file, exclusive) == nil {
				_ = os.RemoveAll(filepath.Dir(other)) // the next run tries again
			}
			_ = file.Close()
		}
	}
	dir, err := os.MkdirTemp(filepath.Join(s.home, "arriving"), mark)
	if err != nil {
		return err
	}
	if s.copy, err = os.Create(filepath.Join(dir, "new")); err != nil {
		return err
	}
	return errors.Join(setLock(s.copy, exclusive), os.Rename(s.copy.Name(), filepath.Join(dir, "lock")), os.MkdirAll(s.unpacked(), 0o700))
}

func (s *Site) dropCopy() {
	if s.copy != nil {
		_ = os.RemoveAll(filepath.Dir(s.copy.Name())) // a later run removes any leftovers
		_ = s.copy.Close()
		s.copy = nil
	}
}

// verify checks the files in dir against the controller's digest. Files created by commands are ignored.
func (s *Site) verify(dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	hash := sha256.New()
	if err := bundle.WriteTar(root, s.Entries, hash, site.Limits); err != nil {
		return err
	}
	if hex.EncodeToString(hash.Sum(nil)) != s.Digest {
		return errors.New("the files that arrived are not those that were sent")
	}
	return nil
}

// lockedDigest returns the digest stored in the lock file. Every settle release writes it after unpacking.
func (s *Site) lockedDigest() string {
	digest, _ := io.ReadAll(io.NewSectionReader(s.lock, 0, sha256.Size*2)) // a missing digest forces an update
	return string(digest)
}
