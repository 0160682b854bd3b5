package server

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"
)

// showAdded makes a plan's temporary copy look like the project directory after an update, by linking in the files that
// commands created there.
func (s *Site) showAdded(old record) error {
	for _, e := range s.Entries {
		if info, err := os.Lstat(filepath.Join(s.Dir, e.Name)); err == nil && e.Type.IsRegular() && s.isSame(e) {
			_ = os.Chtimes(filepath.Join(s.Root, e.Name), time.Time{}, info.ModTime()) // only guards such as make -q depend on the mtime
		}
	}
	added := s.listAdded(old)
	if len(added) == 0 {
		return nil
	}
	uses, is := s.FindUses(s.Root), indexEntries(s.Entries)
	p := preview{s, slices.Concat(uses.Sources, uses.Others), listStale(listDoubtful(old, added), uses.Sources)}
	for _, name := range added {
		isTaken := false
		for above := name; above != "."; above = path.Dir(above) {
			kind, isSent := is[above]
			isTaken = isTaken || isSent && (above == name || !kind.IsDir())
		}
		if isTaken {
			continue
		}
		if err := errors.Join(os.MkdirAll(filepath.Join(s.Root, path.Dir(name)), 0o755), p.show(name)); err != nil {
			return err
		}
	}
	return nil
}

// preview links files from the project directory into a plan's temporary copy.
type preview struct {
	*Site
	used, stale []string
}

// show adds one path to the temporary copy. A symlink is enough for commands, and keeps a database in a single location.
// Resources distinguish symlinks from files, so paths that they use get real directories and hard links.
func (p preview) show(name string) error {
	from, to := filepath.Join(p.Dir, name), filepath.Join(p.Root, name)
	info, err := os.Lstat(from)
	switch {
	case err != nil || slices.Contains(p.stale, name):
		return nil //nolint:nilerr // a service has removed it meanwhile
	case info.Mode().Type() == fs.ModeSymlink:
		target, _ := os.Readlink(from) // on error, os.Symlink rejects the empty target
		return os.Symlink(target, to)
	case !overlaps(name, p.used):
	case info.IsDir():
		if entries, err := os.ReadDir(from); err == nil {
			return p.showDir(name, info, entries)
		}
	case os.Link(from, to) == nil:
		return nil
	}
	return os.Symlink(from, to)
}

func (p preview) showDir(name string, info fs.FileInfo, entries []fs.DirEntry) error {
	dir := filepath.Join(p.Root, name)
	err := os.Mkdir(dir, 0o700)
	for i := 0; err == nil && i < len(entries); i++ {
		err = p.show(path.Join(name, entries[i].Name()))
	}
	if uid, gid, ok := readOwner(info); ok {
		_ = os.Lchown(dir, uid, gid) // needs root, but only root manages ownership anyway
	}
	return errors.Join(err, os.Chmod(dir, info.Mode()))
}

func isOwn(info fs.FileInfo) bool {
	uid, _, ok := readOwner(info)
	return !ok || uid == os.Geteuid()
}
