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

// describeInode returns a text that tells a file from all others of the running kernel.
func describeInode(path string) string {
	var stat syscall.Stat_t
	_ = syscall.Stat(path, &stat) // all missing files are alike
	return fmt.Sprint(stat.Dev, stat.Ino)
}
