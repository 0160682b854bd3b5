package inputs

import (
	"os"
	"syscall"
)

// openFile opens a regular file for reading. os.Open would also try to register it with the poller, which takes five
// system calls.
func openFile(path string) (*os.File, error) {
	fd, err := syscall.Open(path, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return os.Open(path) // repeats an interrupted call, or returns the usual error
	}
	return os.NewFile(uintptr(fd), path), nil
}

// look returns the stamp and the kind of a path. It calls the system directly: os.Stat takes half
// as long again, and there may be ten thousand files.
func look(path string) (s stamp, st state, err error) {
	var info syscall.Stat_t
	for {
		if err = syscall.Stat(path, &info); err != syscall.EINTR {
			break
		}
	}
	if err != nil {
		return s, isMissing, err
	}
	switch info.Mode & syscall.S_IFMT {
	case syscall.S_IFREG:
		st = isFile
	case syscall.S_IFDIR:
		st = isDirectory
	default:
		st = isSpecial
	}
	if info.Blocks == 0 { // as in /proc and /sys, where a content changes and its times do not
		return stamp{}, st, nil
	}
	return stamp{info.Size, info.Mtim.Nano(), info.Ctim.Nano(), info.Ino, uint64(info.Dev)}, st, nil
}
