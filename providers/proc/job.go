//go:build linux || darwin

package proc

import (
	"strconv"

	"golang.org/x/sys/unix"
)

// OwnGroup returns settle's process group, which a shell shares among the programs of a pipeline.
func OwnGroup() int { return unix.Getpgrp() }

// IdentifyInputPipe returns a string that is equal for processes whose standard input is the same pipe. It returns "" if
// settle's standard input is no pipe.
func IdentifyInputPipe() string {
	var info unix.Stat_t
	if unix.Fstat(unix.Stdin, &info) != nil || info.Mode&unix.S_IFMT != unix.S_IFIFO {
		return ""
	}
	return strconv.FormatUint(info.Ino, 10)
}
