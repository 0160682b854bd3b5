//go:build unix

package server

import (
	"fmt"
	"io/fs"
	"syscall"
)

func readOwner(info fs.FileInfo) (uid, gid int, ok bool) {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return 0, 0, false
	}
	return int(stat.Uid), int(stat.Gid), true
}

// describeInode returns the device and inode numbers of path, which identify the file within the running kernel.
func describeInode(path string) string {
	var stat syscall.Stat_t
	_ = syscall.Stat(path, &stat) // a missing file yields zeros
	return fmt.Sprint(stat.Dev, stat.Ino)
}
