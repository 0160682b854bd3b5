//go:build linux || darwin

package files

import (
	"cmp"
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/internal/selinux"
	"golang.org/x/sys/unix"
)

// Look returns the state of an absolute path. The path is missing when a
// directory on the way is missing or is another kind of entry.
func Look(path string) (disk.State, error) {
	p, base, err := findParent(path)
	if isMissing(err) {
		return disk.State{}, nil
	}
	if err != nil {
		return disk.State{}, err
	}
	defer p.close()
	base = cmp.Or(base, ".") // / has no name in a directory
	found := disk.State{LinkOwner: p.linkOwner}
	if p.real != "" {
		found.Path = filepath.Join(p.real, base)
	}
	if _, err := p.stat(temporary(base)); err == nil {
		found.Remains = p.join(temporary(base))
	}
	st, err := p.stat(base)
	if errors.Is(err, unix.ENOENT) {
		return found, nil
	}
	if err != nil {
		return disk.State{}, fail("look at", path, err)
	}
	found.Kind, found.Mode, found.UID, found.GID = kind(&st), uint32(st.Mode)&permissions, st.Uid, st.Gid
	found.Size, found.Names = st.Size, int(st.Nlink)
	found.Inode, found.Changed = version(&st)
	if selinux.IsOn() {
		found.Label = readLabel(p.join(base))
	}
	if found.Kind == disk.Link {
		if found.Target, err = readlink(p.fd, base); err != nil {
			return disk.State{}, fail("read link", path, err)
		}
	}
	return found, nil
}

// ReadRights returns the mode, owner, group and label of an entry that exists, by a path without links.
// It is cheaper than Look.
func ReadRights(path string) (disk.State, error) {
	var st unix.Stat_t
	if err := unix.Lstat(path, &st); err != nil {
		return Look(path) // the path may be too long for one call
	}
	found := disk.State{Mode: uint32(st.Mode) & permissions, UID: st.Uid, GID: st.Gid}
	if selinux.IsOn() {
		found.Label = readLabel(path)
	}
	return found, nil
}

// Open opens the regular file at a path for reading.
func Open(path string) (io.ReadCloser, error) {
	if fd, ok := openPlainFile(path); ok {
		return os.NewFile(uintptr(fd), path), nil
	}
	p, base, err := openParent(path)
	if err != nil {
		return nil, err
	}
	defer p.close()
	// O_NONBLOCK: opening a pipe that took the file's place must not block
	fd, err := openRetry(p.fd, base, unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0)
	if err != nil {
		return nil, fail("open", path, err)
	}
	var st unix.Stat_t
	if err := unix.Fstat(fd, &st); err != nil {
		_ = unix.Close(fd)
		return nil, fail("look at", path, err)
	}
	switch {
	case kind(&st) != disk.Regular:
		err = errors.New("it is " + kind(&st).String())
	case p.hasForeignNames(&st):
		err = errForeignNames
	}
	if err != nil {
		_ = unix.Close(fd)
		return nil, fail("open", path, err)
	}
	return os.NewFile(uintptr(fd), path), nil
}

// hasNoLinks reports whether a path is known to pass no link, as far as it exists.
func hasNoLinks(path string) bool {
	fd, err := openWithoutLinks(path)
	if err == nil {
		_ = unix.Close(fd) // nothing was written
	}
	return err == nil || isMissing(err) && path == filepath.Clean(path) // after a missing name, ".." may lead to a link
}
