//go:build unix

package argfiles

import (
	"io/fs"
	"syscall"
)

// findOwner returns the user id of a file's owner.
func findOwner(info fs.FileInfo) (uid int, isKnown bool) {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return 0, false
	}
	return int(stat.Uid), true
}
