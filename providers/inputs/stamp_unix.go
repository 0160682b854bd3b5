//go:build linux || darwin

package inputs

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// openFile opens a regular file for reading. os.Open would also try to register it with the poller, which takes five
// system calls.
func openFile(path string) (*os.File, error) {
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		return os.Open(path) // repeats an interrupted call, or returns the usual error
	}
	return os.NewFile(uintptr(fd), path), nil
}

// inspect returns the stamp, kind and attributes of a path. It calls the system directly: os.Stat takes half
// as long again, and there may be ten thousand files.
func inspect(path string) (s stamp, st state, a attributes, err error) {
	var info unix.Stat_t
	for err = unix.EINTR; errors.Is(err, unix.EINTR); {
		err = unix.Lstat(path, &info)
	}
	if err == nil && info.Mode&unix.S_IFMT == unix.S_IFLNK {
		a.target, _ = os.Readlink(path) // if the symlink is gone by now, Stat fails too
		for err = unix.EINTR; errors.Is(err, unix.EINTR); {
			err = unix.Stat(path, &info)
		}
	}
	if err != nil {
		return s, isMissing, a, err
	}
	switch info.Mode & unix.S_IFMT {
	case unix.S_IFREG:
		st, a.isExecutable = isFile, info.Mode&ownerExecutes != 0
	case unix.S_IFDIR:
		st = isDirectory
	default:
		st = isSpecial
	}
	if info.Blocks == 0 { // as in /proc and /sys, where a content changes and its times do not
		return stamp{}, st, a, nil
	}
	return stamp{info.Size, info.Mtim.Nano(), info.Ctim.Nano(), info.Ino, uint64(info.Dev)}, st, a, nil //nolint:unconvert // Dev is an int32 on macOS
}
