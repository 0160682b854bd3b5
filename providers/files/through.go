//go:build linux || darwin

package files

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model/disk"
)

// OpenThrough opens a file that exists, as os.OpenFile does: it also follows a link at the
// end of the path. A link of another user leads root only to a file of that user, or to one
// in his directory that he may read as well.
func OpenThrough(path string, flags int) (*os.File, error) {
	if flags == os.O_RDONLY && unix.Geteuid() == 0 {
		if fd, err := openToRead(path); err == nil { // the path has no symlink, so no owner has to be checked
			return os.NewFile(uintptr(fd), path), nil
		}
	}
	w, base, err := followToEnd(path)
	if err != nil {
		return nil, err
	}
	if w == nil {
		return os.OpenFile(path, flags, 0)
	}
	defer w.close()
	isAllowed := func(st *unix.Stat_t) bool {
		isPublic := flags == os.O_RDONLY && st.Mode&unix.S_IROTH != 0
		return st.Uid == w.linkOwner || w.stat.Uid == w.linkOwner && isPublic
	}
	var st unix.Stat_t
	// before opening too: a pipe would block, and a device may act
	if w.linkOwner != 0 && unix.Fstatat(w.fd, base, &st, unix.AT_SYMLINK_NOFOLLOW) == nil && !isAllowed(&st) {
		return nil, failOpen(path, errLeavesOwner)
	}
	fd, err := openRetry(w.fd, base, flags|unix.O_NOFOLLOW, 0)
	if err != nil {
		return nil, failOpen(path, err)
	}
	if w.linkOwner != 0 && (unix.Fstat(fd, &st) != nil || !isAllowed(&st)) {
		_ = unix.Close(fd) // nothing was written
		return nil, failOpen(path, errLeavesOwner)
	}
	return os.NewFile(uintptr(fd), path), nil
}

// Pin returns a name under which the file that a path leads to can be replaced. A link of
// another user leads root only into a directory of that user. Where the system has /proc,
// the name stays in that directory until release is called, whatever is moved meanwhile.
// The name is the path itself where there are no links to judge.
func Pin(path string) (name string, release func(), err error) {
	w, base, err := followToEnd(path)
	if w == nil {
		return path, func() {}, err
	}
	if w.linkOwner != 0 && w.stat.Uid != w.linkOwner {
		w.close()
		return "", nil, failOpen(path, errLeavesOwner)
	}
	dir := "/proc/self/fd/" + strconv.Itoa(w.fd)
	if _, err := os.Stat(dir); err != nil {
		dir = w.path
	}
	return dir + "/" + base, w.close, nil
}

// followToEnd opens the directory of the entry that a path leads to, and returns the name
// of the entry, which may be missing. The way is nil where the kernel has to follow the
// path: for other users than root, and over root's links in /proc, as for /dev/stdout.
func followToEnd(path string) (*way, string, error) {
	if unix.Geteuid() != 0 {
		return nil, "", nil
	}
	whole := path
	if !filepath.IsAbs(path) {
		here, err := unix.Getwd() // without the links that PWD may have
		if err != nil {
			return nil, "", failOpen(path, err)
		}
		whole = here + "/" + path
	}
	if w, base := findPlainWay(whole); w != nil {
		return w, base, nil
	}
	w := &way{fd: -1}
	if err := w.restart(); err != nil {
		return nil, "", failOpen(path, err)
	}
	base, err := w.walkToEnd(whole)
	switch {
	case w.overProc && w.linkOwner == 0 && (err == nil || errors.Is(err, unix.ENOENT)):
		w.close()
		return nil, "", nil
	case err != nil:
		w.close()
		return nil, "", failOpen(path, err)
	}
	return w, base, nil
}

// findPlainWay is followToEnd for a path without any link, and returns nil for others. It
// needs two system calls: a tree has thousands of such paths.
func findPlainWay(path string) (*way, string) {
	dir, base := filepath.Split(path)
	fd, err := openWithoutLinks(dir)
	if err != nil {
		return nil, ""
	}
	w := &way{fd: fd, path: filepath.Clean(dir)}
	var st unix.Stat_t
	if unix.Fstatat(fd, base, &st, unix.AT_SYMLINK_NOFOLLOW) != nil || kind(&st) == disk.Link {
		w.close()
		return nil, ""
	}
	return w, base
}

// walkToEnd goes on until the last name of a path is no link, and returns that name.
func (w *way) walkToEnd(path string) (string, error) {
	for range maxLinks {
		dir, base := filepath.Split(path)
		if base == "" || base == ".." {
			return ".", w.walk(path)
		}
		if err := w.walk(dir); err != nil {
			return "", err
		}
		last, err := openEntry(w.fd, base)
		if errors.Is(err, unix.ENOENT) {
			return base, nil
		}
		if err != nil {
			return "", err
		}
		last.close()
		if kind(&last.stat) != disk.Link {
			return base, nil
		}
		if err := w.follow(last); err != nil {
			return "", err
		}
		path = last.target
	}
	return "", unix.ELOOP
}

// failOpen returns an error as package os does, so that it reads the same for every user.
func failOpen(path string, err error) error {
	if onTheWay, ok := errors.AsType[*Error](err); ok {
		err = onTheWay.Err
	}
	return &fs.PathError{Op: "open", Path: path, Err: err}
}
