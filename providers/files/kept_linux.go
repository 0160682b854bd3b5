package files

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model/disk"
)

// A file that is about to be removed can serve as its own copy, which needs no free space. That is safe only
// while nothing else can change it: it has no other name, and no process has it open for writing.

// isAlone reports whether an entry is a file that has no writer, and only the names that the caller knows.
func (p *parent) isAlone(base string, names int) (st unix.Stat_t, ok bool) {
	fd, err := openRetry(p.fd, base, unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0)
	if err != nil {
		return st, false
	}
	defer unix.Close(fd) // nothing was written; it ends the lease
	if unix.Fstat(fd, &st) != nil || kind(&st) != disk.Regular || int(st.Nlink) != names {
		return st, false
	}
	_, err = unix.FcntlInt(uintptr(fd), unix.F_SETLEASE, unix.F_RDLCK) // the kernel refuses that while there is a writer
	if err != nil {
		return st, false
	}
	_, err = unix.FcntlInt(uintptr(fd), unix.F_SETLEASE, unix.F_UNLCK) // a child may have the descriptor for a moment
	return st, err == nil
}

// LinkOut gives the file at a path a second name in a private directory, and reports whether it has done so.
// It refuses where that name would not be as good as a copy. The caller syncs the file and the directory.
func LinkOut(path, to string) bool {
	p, base, err := openParent(path)
	if err != nil {
		return false
	}
	defer p.close()
	st, isAlone := p.isAlone(base, 1)
	st.Nlink++
	if !isAlone || p.hasForeignNames(&st) { // Open would refuse the file before its removal
		return false
	}
	if unix.Linkat(p.fd, base, unix.AT_FDCWD, to, 0) != nil { // as between two file systems
		return false
	}
	var linked unix.Stat_t
	if unix.Lstat(to, &linked) != nil || linked.Ino != st.Ino {
		_ = os.Remove(to) // the copy that follows reports a name that is taken
		return false
	}
	return true
}

// LinkBack gives the file of LinkOut its path again, if that is free.
func LinkBack(from, path string) (done bool, err error) {
	p, base, err := openParent(path)
	if err != nil {
		return false, err
	}
	defer p.close()
	if unix.Linkat(unix.AT_FDCWD, from, p.fd, base, 0) != nil {
		return false, nil // the caller writes a copy, or reports why it cannot
	}
	return true, p.sync()
}

// MoveToBackup does the work of Backup and Remove for a file by a rename, and reports whether it has done so.
// names is the number of its hard links that are known to be safe, with the path itself.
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
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return false, fmt.Errorf("back up %s: %w", path, err)
	}
	// The file leaves its place only when its new place is on the disk.
	unindexed := appendIndex(dir, index.text)
	if err := errors.Join(unindexed, syncAbove(to, dir)); err != nil {
		return false, fmt.Errorf("back up %s: %w", path, err)
	}
	if unix.Renameat(p.fd, base, unix.AT_FDCWD, to) != nil {
		return false, nil // as between two file systems: the caller copies it
	}
	unsynced := syncDirectory(filepath.Dir(to))
	return true, errors.Join(unsynced, p.sync())
}

// SyncData is Sync without the times of the file. It is cheaper after a write that has not changed the size.
func SyncData(file *os.File) error {
	for {
		if err := unix.Fdatasync(int(file.Fd())); !errors.Is(err, unix.EINTR) {
			return err
		}
	}
}
