//go:build linux || darwin

package files

import (
	"errors"
	"path/filepath"

	"github.com/settle-cm/settle/model/disk"
	"golang.org/x/sys/unix"
)

// parent is the open directory of a path. All operations are relative to it, so
// that moving or replacing a directory on the way has no effect on them.
type parent struct {
	fd        int
	path      string // as written
	real      string // without links; "" when no link is on the way
	linkOwner uint32 // whose link leads to it, 0 without a link of another user
}

// openParent opens the directory of a path and returns the path's last name.
func openParent(path string) (*parent, string, error) {
	p, base, err := findParent(path)
	if isMissing(err) { // walk again, so that the error names the directory
		p, err = followToParent(filepath.Dir(filepath.Clean(path)))
	}
	return p, base, err
}

// findParent is like openParent, but its error may not name the directory that is missing. That saves a second walk.
func findParent(path string) (*parent, string, error) {
	dir, base := filepath.Split(filepath.Clean(path))
	dir = filepath.Clean(dir)
	fd, err := openWithoutLinks(dir)
	switch {
	case err == nil:
		return &parent{fd: fd, path: dir}, base, nil
	case isMissing(err):
		return nil, base, err
	}
	p, err := followToParent(dir) // a link is on the way, or the system call is missing
	return p, base, err
}

// isMissing reports whether a walk has ended at a missing entry, or at a file in the place of a directory.
func isMissing(err error) bool { return errors.Is(err, unix.ENOENT) || errors.Is(err, unix.ENOTDIR) }

// followToParent opens dir name by name.
func followToParent(dir string) (*parent, error) {
	w, err := followWay(dir)
	if err != nil {
		return nil, err
	}
	p := &parent{fd: w.fd, path: dir, linkOwner: w.linkOwner}
	if w.path != dir {
		p.real = w.path
	}
	return p, nil
}

func (p *parent) close() { _ = unix.Close(p.fd) } // nothing was written through the descriptor

func (p *parent) join(name string) string { return filepath.Join(p.path, name) }

// errForeignNames refuses a file to which any user could have made a hard link.
var errForeignNames = errors.New("it has other names (hard links), in a directory that everybody may write: it may be a file of another user")

// hasForeignNames reports whether a file may be a hard link to a file elsewhere.
func (p *parent) hasForeignNames(st *unix.Stat_t) bool {
	var in unix.Stat_t
	return kind(st) == disk.Regular && st.Nlink > 1 && (unix.Fstat(p.fd, &in) != nil || in.Mode&unix.S_IWOTH != 0)
}

// stat returns the stat of an entry itself.
func (p *parent) stat(name string) (unix.Stat_t, error) {
	var st unix.Stat_t
	err := unix.Fstatat(p.fd, name, &st, unix.AT_SYMLINK_NOFOLLOW)
	return st, err
}

var errCreatedMeanwhile = errors.New("another process has created it meanwhile")

// renameNew renames an entry to a name that is free, also in another directory.
func renameNew(from int, name string, to int, base string) error {
	err := renameNoReplaceAt(from, name, to, base)
	switch {
	case errors.Is(err, unix.EEXIST):
		return errCreatedMeanwhile
	case isUnknownRename(err):
		return unix.Renameat(from, name, to, base)
	}
	return err
}

// isUnknownRename reports whether a file system has no such way to rename: to exchange two
// entries, or to spare an entry that is there.
func isUnknownRename(err error) bool {
	return errors.Is(err, unix.EINVAL) || errors.Is(err, unix.ENOSYS) || errors.Is(err, unix.ENOTSUP)
}
