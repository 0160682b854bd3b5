//go:build linux || darwin

package files

import (
	"errors"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// maxLinks is the number of links in a path that the kernel follows.
const maxLinks = 40

var (
	// errForeignLink refuses a link that another user may have planted.
	errForeignLink = errors.New("a link of another user in a directory that everybody may write: it is not followed")
	// errLeavesOwner refuses a link by which a user could lead root to files of others.
	errLeavesOwner = errors.New("a link of another user that leads to what is not his: it is not followed")
)

// way is the way from the root to an open directory, which follows trusted links. A
// link is trusted that root, or the user who runs settle, has made. Root also
// follows a link of another user as long as it leads to a directory of that user:
// that user could change the same files without the link.
type way struct {
	fd        int
	stat      unix.Stat_t // of the directory
	path      string
	exposed   bool   // another user than root may have replaced a directory on it
	linkOwner uint32 // the user whose link was followed, 0 without one
	overProc  bool   // a link in /proc was followed, whose text may not say where it leads
}

// followWay opens a directory name by name.
func followWay(dir string) (*way, error) {
	w := &way{fd: -1}
	if err := w.restart(); err != nil {
		return nil, fail("open directory", "/", err)
	}
	if err := w.walk(dir); err != nil {
		w.close()
		return nil, err
	}
	if w.linkOwner != 0 && w.stat.Uid != w.linkOwner {
		w.close()
		return nil, fail("open directory", dir, errLeavesOwner)
	}
	return w, nil
}

// walk goes on to a directory, name by name.
func (w *way) walk(dir string) error {
	todo := strings.Split(dir, "/")
	for links := 0; len(todo) > 0; {
		name := todo[0]
		todo = todo[1:]
		if name == "" || name == "." {
			continue
		}
		here := filepath.Join(w.path, name)
		next, err := openEntry(w.fd, name)
		if err != nil {
			return fail("open directory", here, err)
		}
		if next.stat.Mode&unix.S_IFMT == unix.S_IFDIR {
			w.enter(next, here)
			continue
		}
		next.close()
		links++
		switch {
		case next.stat.Mode&unix.S_IFMT != unix.S_IFLNK:
			err = unix.ENOTDIR
		case links > maxLinks:
			err = unix.ELOOP
		default:
			err = w.follow(next)
		}
		if err != nil {
			return fail("open directory", here, err)
		}
		todo = append(strings.Split(next.target, "/"), todo...)
	}
	return nil
}

func (w *way) close() { _ = unix.Close(w.fd) } // nothing was written through the descriptor

// restart begins again at the root directory.
func (w *way) restart() error {
	fd, err := openRetry(unix.AT_FDCWD, "/", openDirectory, 0)
	if err != nil {
		return err
	}
	if w.fd >= 0 {
		w.close()
	}
	w.fd, w.path, w.exposed = fd, "/", false
	return unix.Fstat(fd, &w.stat)
}

// enter goes on to a directory below.
func (w *way) enter(next *entry, path string) {
	sticky := w.stat.Mode&unix.S_ISVTX != 0 && next.stat.Uid == 0 // only root may move it
	w.exposed = w.exposed || w.stat.Uid != 0 || w.stat.Mode&(unix.S_IWGRP|unix.S_IWOTH) != 0 && !sticky
	w.close()
	w.fd, w.stat, w.path = next.fd, next.stat, path
}

// follow decides whether a link in the directory is followed, and begins again at the
// root when its target is absolute.
func (w *way) follow(link *entry) error {
	if err := w.trust(link); err != nil {
		return err
	}
	w.overProc = w.overProc || strings.HasPrefix(w.path, "/proc/")
	if filepath.IsAbs(link.target) {
		return w.restart()
	}
	return nil
}

// trust returns an error for a link that is not followed. In a directory that
// everybody may write a link has to belong to us or to the directory's owner, as the
// kernel demands where fs.protected_symlinks is set. For root there is more to lose,
// so a link that another user may have laid anywhere binds the way to his directories.
func (w *way) trust(link *entry) error {
	owner := link.stat.Uid
	switch {
	case int(owner) == unix.Geteuid():
		return nil
	case w.stat.Mode&unix.S_IWOTH != 0 && owner != w.stat.Uid:
		return errForeignLink
	case unix.Geteuid() != 0, !w.exposed && w.stat.Uid == 0 && w.stat.Mode&unix.S_IWGRP == 0:
		return nil
	case w.linkOwner != 0 && w.linkOwner != owner:
		return errLeavesOwner
	}
	w.linkOwner = owner
	return nil
}
