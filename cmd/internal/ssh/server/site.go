package server

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/settle-cm/settle/cmd/internal/bundle"
	"github.com/settle-cm/settle/cmd/internal/ssh/wire"
)

// ErrBusy says that the directory cannot be replaced now.
var ErrBusy = errors.New("another run uses an earlier version of the manifest's directory")

// Site is the directory of a manifest on this host. Runs share its lock, and replacing it takes
// the lock alone, so no run sees its files change.
type Site struct {
	wire.Site
	Dir string // absolute

	arriving string   // where a new version is unpacked
	lock     *os.File // it holds the digest of the unpacked files
	link     *Link
}

// OpenSite returns a site below the directory that settle has on this host.
func OpenSite(home string, wanted wire.Site, link *Link) (*Site, error) {
	s := &Site{Site: wanted, Dir: filepath.Join(home, "sites", wanted.Name), arriving: filepath.Join(home, "arriving", wanted.Name), link: link}
	lock := filepath.Join(home, "locks", wanted.Name)
	for _, path := range []string{s.Dir, s.arriving, lock} {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return nil, err
		}
	}
	var err error
	s.lock, err = os.OpenFile(lock, os.O_RDWR|os.O_CREATE, 0o600)
	return s, err
}

// Enter makes the site the working directory, with the files that the operator has. They stay
// until Leave. It waits so long for runs that use other files.
func (s *Site) Enter(ctx context.Context, wait time.Duration) error {
	const pace, leastWait = 50 * time.Millisecond, time.Second // a run that only compares has the lock too
	var packed []byte
	var end time.Time
	for {
		isCurrent, err := s.update(packed)
		if isCurrent {
			return errors.Join(os.Chdir(s.Dir), os.Setenv("PWD", s.Dir))
		}
		s.Leave()
		switch {
		case err != nil:
			return err
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case packed == nil:
			answer, err := s.link.Ask(wire.Message{WantsSite: true})
			if err != nil {
				return err
			}
			packed, end = answer.Site, time.Now().Add(max(wait, leastWait))
		case time.Now().After(end):
			return ErrBusy
		default:
			time.Sleep(pace)
		}
	}
}

// Leave lets other runs replace the files.
func (s *Site) Leave() { _ = setLock(s.lock, unlocked) } // the end of the process does it too

// update takes the shared lock, and replaces the files if they differ and no run uses them.
func (s *Site) update(packed []byte) (isCurrent bool, err error) {
	if err := setLock(s.lock, shared); err != nil {
		return false, fmt.Errorf("lock %s: %w", s.lock.Name(), err)
	}
	unpacked, _ := io.ReadAll(io.NewSectionReader(s.lock, 0, sha256.Size*2)) // without it the files are replaced
	if string(unpacked) == s.Digest && s.verify(s.Dir) == nil {
		return true, nil
	}
	if packed == nil || setLock(s.lock, exclusive) != nil {
		return false, nil //nolint:nilerr // the caller tries again
	}
	if err := s.replace(packed); err != nil {
		_ = os.RemoveAll(s.arriving) // it may have filled the disk
		return false, fmt.Errorf("store the manifest's directory as %s: %w", s.Dir, err)
	}
	return true, setLock(s.lock, shared)
}

// replace syncs nothing: each run verifies the files, and repairs them after a power failure.
func (s *Site) replace(packed []byte) error {
	if err := errors.Join(os.RemoveAll(s.arriving), os.Mkdir(s.arriving, 0o700)); err != nil {
		return err
	}
	root, err := os.OpenRoot(s.arriving)
	if err != nil {
		return err
	}
	defer root.Close()
	if err := bundle.Extract(bytes.NewReader(packed), root, "", wire.Limits); err != nil {
		return err
	}
	if err := s.verify(s.arriving); err != nil {
		return err
	}
	if err := errors.Join(s.lock.Truncate(0), os.RemoveAll(s.Dir)); err != nil {
		return err
	}
	if err := os.Rename(s.arriving, s.Dir); err != nil {
		return err
	}
	_, err = s.lock.WriteAt([]byte(s.Digest), 0)
	return err
}

// verify compares the entries that the operator has. What commands have added does not count.
func (s *Site) verify(dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	hash := sha256.New()
	if err := bundle.WriteTar(root, s.Entries, hash, wire.Limits); err != nil {
		return err
	}
	if hex.EncodeToString(hash.Sum(nil)) != s.Digest {
		return errors.New("the files that arrived are not those that were sent")
	}
	return nil
}
