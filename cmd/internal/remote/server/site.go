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

	"github.com/settle-cm/settle/cmd/internal/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/remote/site"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
)

// ErrBusy says that the directory cannot be updated now.
var ErrBusy = errors.New("another run uses an earlier version of the manifest's directory")

// Site is the directory of a manifest on this host. Runs share its lock, and updating it takes
// the lock alone, so no run sees its files change. Only an apply updates a directory that an apply
// has used: a plan with other files runs in a copy.
type Site struct {
	wire.Site
	Dir  string // absolute
	Root string // of the files of this run: Dir, or the copy

	// FindUses loads the manifest from a directory that has only the files of the operator.
	FindUses func(root string) Uses
	Kept     []string // what the run has moved out of the way, to where

	home string
	lock *os.File // it holds the digest of the unpacked files
	copy *os.File // the lock of the directory into which this run has unpacked; nil for none
	link *Link
}

// Uses are the names in the directory that resources use.
type Uses struct {
	Sources []string // whose content they copy
	Others  []string // that they manage, or take as inputs
}

// OpenSite returns a site below the directory that settle has on this host.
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

// place returns the path of something that the host keeps for the site.
func (s *Site) place(kind string) string { return filepath.Join(s.home, kind, s.Name) }

// Enter makes the files of the operator the working directory. They stay until Leave. An apply
// waits so long for runs that use other files.
func (s *Site) Enter(ctx context.Context, applies bool, wait time.Duration) error {
	const pace, leastWait = 50 * time.Millisecond, time.Second // a run that only compares has the lock too
	var end time.Time
	for {
		isReady, err := s.prepare(applies)
		if isReady && err == nil {
			dir := bundle.Entrance(s.Root)
			return errors.Join(os.Chdir(dir), os.Setenv("PWD", dir))
		}
		_ = setLock(s.lock, unlocked) // the end of the process does it too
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

// Leave lets other runs update the files, and removes the copy.
func (s *Site) Leave() {
	_ = setLock(s.lock, unlocked) // the end of the process does it too
	s.dropCopy()
}

// prepare takes the shared lock, and reports whether Root has the files of the operator.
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

// unpacked returns the copy. It has the name of the site, because programs such as docker compose go by that.
func (s *Site) unpacked() string { return filepath.Join(filepath.Dir(s.copy.Name()), "files", s.Name) }

func readOrNil(path string) []byte {
	data, _ := os.ReadFile(path)
	return data
}

// unpack syncs nothing: each run verifies the files, and repairs them after a power failure.
func (s *Site) unpack(packed io.Reader) error {
	root, err := os.OpenRoot(s.unpacked())
	if err != nil {
		return err
	}
	defer root.Close()
	const readSize = 64 << 10 // Extract alone would read, and so store, 4 KiB at a time
	if err := bundle.Extract(bufio.NewReaderSize(packed, readSize), root, "", site.Limits); err != nil {
		return err
	}
	return s.verify(s.unpacked())
}

// makeCopy makes an empty directory for this run, and removes those of runs that were killed.
func (s *Site) makeCopy() error {
	const mark = "run."
	others, _ := filepath.Glob(filepath.Join(s.home, "arriving", mark+"*", "lock")) // the pattern is valid, or nothing is swept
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
		_ = os.RemoveAll(filepath.Dir(s.copy.Name())) // a later run sweeps the rest
		_ = s.copy.Close()
		s.copy = nil
	}
}

// verify compares the entries that the operator has. What commands have added does not count.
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

// lockedDigest returns the digest in the lock, which every release writes after it has unpacked.
func (s *Site) lockedDigest() string {
	digest, _ := io.ReadAll(io.NewSectionReader(s.lock, 0, sha256.Size*2)) // without it the files are updated
	return string(digest)
}
