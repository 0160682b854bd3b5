package proc

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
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

// isPipeToChild reports whether file, a result of identifyFile, is a pipe that a child of a process has as its standard
// input. That is so after `exec 2> >(tee log)`.
func isPipeToChild(pid int, file string) bool {
	children, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/children", pid, pid))
	return strings.HasPrefix(file, "pipe:") && slices.ContainsFunc(strings.Fields(string(children)), func(id string) bool {
		child, _ := strconv.Atoi(id)
		return identifyFile(child, 0) == file
	})
}

// readEnvironBlock returns the initial environment of a process, with a NUL after each entry. It is nil if hidden.
func readEnvironBlock(pid int) []byte {
	block, _ := readEnviron(pid)
	return block
}
