package files

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model/disk"
)

// A file that is about to be removed can be linked or moved into a backup instead of copied, which needs no free space.
// That is safe only if nothing can modify it: it has no other hard link, and no process has it open for writing.

// isAlone reports whether base is a regular file with exactly names hard links that no process has open for writing.
func (p *parent) isAlone(base string, names int) (st unix.Stat_t, ok bool) {
	fd, err := openRetry(p.fd, base, unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0)
	if err != nil {
		return st, false
	}
	defer unix.Close(fd) // closing also releases the lease
	if unix.Fstat(fd, &st) != nil || kind(&st) != disk.Regular || int(st.Nlink) != names {
		return st, false
	}
	return st, hasNoWriter(fd)
}

// hasNoWriter reports whether it is known that no process has the file open for writing. fd is open for reading only.
func hasNoWriter(fd int) bool {
	_, err := unix.FcntlInt(uintptr(fd), unix.F_SETLEASE, unix.F_RDLCK) // a read lease fails while the file is open for writing
	if err != nil {
		return false
	}
	_, err = unix.FcntlInt(uintptr(fd), unix.F_SETLEASE, unix.F_UNLCK) // unlock explicitly: a forked child may briefly share the descriptor
	return err == nil
}

// LinkOut hard-links the file at path to to, in a private directory, and reports whether it did. It declines if a link
// would be less safe than a copy. The caller must sync the file and the directory.
func LinkOut(path, to string) bool {
	p, base, err := openParent(path)
	if err != nil {
		return false
	}
	defer p.close()
	st, isAlone := p.isAlone(base, 1)
	st.Nlink++
	if !isAlone || p.hasForeignNames(&st) { // with the extra link, Open would reject the file until it is removed
		return false
	}
	if unix.Linkat(p.fd, base, unix.AT_FDCWD, to, 0) != nil { // for example, across file systems
		return false
	}
	var linked unix.Stat_t
	if unix.Lstat(to, &linked) != nil || linked.Ino != st.Ino {
		_ = os.Remove(to) // if this fails, the fallback copy reports that the name exists
		return false
	}
	return true
}

// LinkBack reverses LinkOut: it hard-links from back to path, if path does not exist.
func LinkBack(from, path string) (done bool, err error) {
	p, base, err := openParent(path)
	if err != nil {
		return false, err
	}
	defer p.close()
	if unix.Linkat(unix.AT_FDCWD, from, p.fd, base, 0) != nil {
		return false, nil // the caller falls back to copying
	}
	return true, p.sync()
}

// MoveToBackup backs up and removes a file with a single rename, and reports whether it did. names is the number of hard
// links known to be safe, including path itself.
func MoveToBackup(path, dir string, names int) (done bool, err error) {
	p, base, err := openParent(path)
	if err != nil {
		return false, err
	}
	defer p.close()
	to := filepath.Join(dir, path)
	st, isAlone := p.isAlone(base, names)
	if !isAlone || Exists(to) {
		return false, nil
	}
	index := describeAbove(path, dir)
	index.add(roleCopy, path, &st, readLabel(p.join(base)))
	if err := makeDurablePlace(path, dir); err != nil {
		return false, fmt.Errorf("back up %s: %w", path, err)
	}
	// Sync the index and the backup's directories before moving the file, so that a crash cannot lose it.
	if err := appendIndex(dir, index.text); err != nil {
		return false, fmt.Errorf("back up %s: %w", path, err)
	}
	if unix.Renameat(p.fd, base, unix.AT_FDCWD, to) != nil {
		return false, nil // for example, across file systems; the caller copies instead
	}
	unsynced := syncDirectory(filepath.Dir(to))
	return true, errors.Join(unsynced, p.sync())
}

// SyncData calls fdatasync, which skips the timestamps. It is cheaper than Sync after a write that did not change the size.
func SyncData(file *os.File) error {
	for {
		if err := unix.Fdatasync(int(file.Fd())); !errors.Is(err, unix.EINTR) {
			return err
		}
	}
}
