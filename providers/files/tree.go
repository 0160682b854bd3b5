//go:build linux || darwin

package files

import (
	"errors"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/disk"
	"golang.org/x/sys/unix"
)

// removeAll removes an entry with all its contents. It does not follow links, and stops at
// a mount: that may be younger than every check.
func (p *parent) removeAll(name string) error {
	err := unix.Unlinkat(p.fd, name, 0)
	if !errors.Is(err, unix.EISDIR) && !errors.Is(err, unix.EPERM) { // the error for a directory depends on the system
		return err
	}
	switch err := unix.Unlinkat(p.fd, name, unix.AT_REMOVEDIR); {
	case err == nil:
		return nil
	case errors.Is(err, unix.EBUSY): // also from a kernel that does not answer isMount
		return mountedError(p.join(name))
	}
	fd, openErr := openRetry(p.fd, name, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_NOFOLLOW, 0)
	if openErr != nil {
		if errors.Is(openErr, unix.ENOTDIR) {
			return err
		}
		return openErr
	}
	dir := os.NewFile(uintptr(fd), p.join(name))
	defer dir.Close()
	if isMount(fd, ".") { // asked of the open directory, which no later mount can replace
		return mountedError(dir.Name())
	}
	below := &parent{fd: fd, path: dir.Name()}
	for {
		names, _ := dir.Readdirnames(1000) // an unread name makes the removal of the directory fail
		if len(names) == 0 {
			break
		}
		for _, n := range names {
			if err := below.removeAll(n); err != nil && !errors.Is(err, unix.ENOENT) {
				return fail("remove", below.join(n), err)
			}
		}
		_, _ = dir.Seek(0, io.SeekStart) // some systems lose the position when an entry is removed
	}
	return unix.Unlinkat(p.fd, name, unix.AT_REMOVEDIR)
}

// mountPoint returns the path of a mount at an entry or below it, or "". The table of
// mounts saves a walk over the tree, but a chroot or a container may have none.
func (p *parent) mountPoint(base string) string {
	if _, err := p.stat(base); errors.Is(err, unix.ENOENT) {
		return ""
	}
	if at, known := p.lookUpMount(base); known {
		return at
	}
	return p.searchMount(base)
}

// searchMount is mountPoint by a walk, which follows no link.
func (p *parent) searchMount(name string) string {
	if isMount(p.fd, name) {
		return p.join(name)
	}
	dir, err := openDirectoryAt(p.fd, name)
	if err != nil {
		return "" // no directory, or one that cannot be emptied either
	}
	defer dir.Close()
	below := &parent{fd: int(dir.Fd()), path: p.join(name)}
	names, _ := dir.Readdirnames(-1) // removeAll stops at a mount that is missed here
	for _, n := range names {
		if at := below.searchMount(n); at != "" {
			return at
		}
	}
	return ""
}

// checkUnmounted returns an error for a mount at an entry or below it. Call it right before
// a directory is moved or removed: a mount would move with it, and stop a removal halfway.
func (p *parent) checkUnmounted(base string) error {
	if at := p.mountPoint(base); at != "" {
		return mountedError(at)
	}
	return nil
}

// mountedError is the path of a mount that forbids a change.
type mountedError string

func (e mountedError) Error() string {
	return "something is mounted at " + string(e) + ", which can only be changed where it comes from"
}

// Is lets errors.Is find disk.ErrMountPoint.
func (e mountedError) Is(target error) bool { return target == disk.ErrMountPoint }

// Contents returns the first paths below a directory in the order of their names,
// at most limit of them, and how many there are. It does not follow links.
func Contents(path string, limit int) (paths []string, total int, err error) {
	p, base, err := openParent(path)
	if err != nil {
		return nil, 0, err
	}
	defer p.close()
	err = p.list(base, func(path string) {
		if total++; len(paths) < limit {
			paths = append(paths, path)
		}
	})
	return paths, total, err
}

// list calls fn for every path below a directory.
func (p *parent) list(name string, fn func(path string)) error {
	fd, err := openRetry(p.fd, name, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_NOFOLLOW, 0)
	if err != nil {
		return fail("list", p.join(name), err)
	}
	dir := os.NewFile(uintptr(fd), p.join(name))
	defer dir.Close()
	entries, err := dir.ReadDir(-1)
	if err != nil {
		return fail("list", dir.Name(), err)
	}
	slices.SortFunc(entries, func(a, b os.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	below := &parent{fd: fd, path: dir.Name()}
	for _, e := range entries {
		fn(below.join(e.Name()))
		if e.IsDir() {
			if err := below.list(e.Name(), fn); err != nil {
				return err
			}
		}
	}
	return nil
}
