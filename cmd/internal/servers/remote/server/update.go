package server

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
)

// update moves the files from the temporary copy into the project directory, and removes previously sent files that are no
// longer in the project. During the update the record lists both sets, so the next run can finish an interrupted update.
func (s *Site) update(old record, applies bool) error {
	if err := os.MkdirAll(s.Dir, 0o700); err != nil {
		return err
	}
	added := s.listAdded(old)
	now := record{Entries: slices.Concat(old.Entries, s.Entries), Applied: applies, Doubtful: listDoubtful(old, added)}
	if err := s.makeWay(old, added, now.Doubtful); err != nil {
		return err
	}
	if err := errors.Join(s.writeRecord(now), s.lock.Truncate(0)); err != nil {
		return err
	}
	root, err := os.OpenRoot(s.Dir) // so that a symlink created by a command cannot escape
	if err != nil {
		return err
	}
	defer root.Close()
	if err := s.removeDeparted(root, old.Entries); err != nil {
		return err
	}
	for _, e := range s.Entries {
		if err := s.install(e); err != nil {
			return err
		}
	}
	now.Digest, now.Entries = s.Digest, s.Entries
	if err := s.writeRecord(now); err != nil {
		return err
	}
	_ = os.Remove(s.place("packs")) // the cached archive is no longer needed
	_, err = s.lock.WriteAt([]byte(s.Digest), 0)
	return err
}

// makeWay moves files that no controller sent into kept/, if they conflict with a project file or a resource would copy
// them as part of the project.
func (s *Site) makeWay(old record, added, doubtful []string) error {
	was, is := indexEntries(old.Entries), indexEntries(s.Entries)
	var moved []string
	for _, e := range s.Entries {
		info, err := os.Lstat(filepath.Join(s.Dir, e.Name))
		_, wasSent := was[e.Name]
		switch {
		case err != nil:
		case info.Mode().Type() != e.Type && overlaps(e.Name, added):
			moved = append(moved, e.Name)
		case !wasSent && !old.isGuessed && !info.IsDir() && !s.isSame(e):
			moved = append(moved, e.Name)
		}
	}
	if len(doubtful) > 0 {
		moved = append(moved, slices.DeleteFunc(listStale(doubtful, s.FindUses(s.unpacked()).Sources), func(name string) bool {
			_, isSent := is[name]
			return isSent
		})...)
	}
	kept := filepath.Join(s.place("kept"), time.Now().UTC().Format("20060102T150405.000Z"))
	for _, name := range moved {
		from, to := filepath.Join(s.Dir, name), filepath.Join(kept, name)
		if _, err := os.Lstat(from); err != nil { // already moved with its parent directory
			continue
		}
		if err := errors.Join(os.MkdirAll(filepath.Dir(to), 0o700), os.Rename(from, to)); err != nil {
			return fmt.Errorf("keep %s: %w", name, err)
		}
		s.Kept = append(s.Kept, to)
	}
	return nil
}

// removeDeparted removes files that are no longer in the project. Non-empty directories are kept.
func (s *Site) removeDeparted(root *os.Root, old []bundle.Entry) error {
	is := indexEntries(s.Entries)
	old = slices.Clone(old)
	slices.SortFunc(old, func(a, b bundle.Entry) int { return len(b.Name) - len(a.Name) }) // children before their directory
	for _, e := range old {
		info, err := root.Lstat(e.Name)
		if now, isSent := is[e.Name]; err != nil || info.Mode().Type() != e.Type || isSent && now == e.Type {
			continue
		}
		if err := root.Remove(e.Name); err != nil && !info.IsDir() {
			return err
		}
	}
	return nil
}

// install moves one entry from the temporary copy into place. An unchanged file keeps its timestamps and inode, and a
// directory now owned by another user keeps its mode.
func (s *Site) install(e bundle.Entry) error {
	from, to := filepath.Join(s.unpacked(), e.Name), filepath.Join(s.Dir, e.Name)
	wanted, err := os.Lstat(from)
	if err != nil {
		return err
	}
	found, err := os.Lstat(to)
	switch {
	case e.Type.IsDir() && err != nil:
		return errors.Join(os.Mkdir(to, 0o700), os.Chmod(to, wanted.Mode().Perm()))
	case e.Type.IsDir() && !found.IsDir():
		return fmt.Errorf("%s is not a directory: move it away", to)
	case e.Type.IsDir() && (found.Mode() == wanted.Mode() || !isOwn(found)):
		return nil
	case e.Type.IsDir():
		return os.Chmod(to, wanted.Mode().Perm())
	case err == nil && found.Mode() == wanted.Mode() && s.isSame(e):
		return nil
	}
	return os.Rename(from, to)
}

// isSame reports whether a file or symlink is identical in the project directory and the temporary copy.
func (s *Site) isSame(e bundle.Entry) bool {
	read := digestFile
	if e.Type == fs.ModeSymlink {
		read = os.Readlink
	}
	from, to := filepath.Join(s.unpacked(), e.Name), filepath.Join(s.Dir, e.Name)
	a, noA := os.Lstat(from)
	b, noB := os.Lstat(to)
	if noA != nil || noB != nil || a.Size() != b.Size() || a.Mode().Type() != b.Mode().Type() {
		return false
	}
	wanted, noA := read(from)
	found, noB := read(to)
	return noA == nil && noB == nil && wanted == found
}

// digestFile returns the SHA-256 of a file, which it reads in constant memory.
func digestFile(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	hash := sha256.New()
	_, err = io.Copy(hash, file)
	return string(hash.Sum(nil)), err
}
