package proc

import (
	"fmt"
	"os"
)

// findParent returns the parent of a process, or 0.
func findParent(pid int) int {
	s, _ := readStat(pid)
	return s.parent
}

// identifyFile returns a string that is equal for descriptors of the same pipe, socket or file. It returns "" for a
// descriptor that is closed or hidden.
func identifyFile(pid, fd int) string {
	name, _ := os.Readlink(fmt.Sprintf("/proc/%d/fd/%d", pid, fd))
	return name
}

// readEnvironBlock returns the initial environment of a process, with a NUL after each entry. It is nil if hidden.
func readEnvironBlock(pid int) []byte {
	block, _ := readEnviron(pid)
	return block
}
