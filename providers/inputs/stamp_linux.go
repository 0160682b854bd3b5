package inputs

import "syscall"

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
