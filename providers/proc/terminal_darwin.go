package proc

import (
	"bytes"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// The ioctl requests that read and set the mode of a terminal.
const getTermios, setTermios = unix.TIOCGETA, unix.TIOCSETA

// listRelatives returns the running processes, and marks the members of settle's group that have the tag.
func listRelatives(tag string) (found []relative) {
	all, _ := unix.SysctlKinfoProcSlice("kern.proc.all") // without a list, only the command's own process is ended
	own := unix.Getpgrp()
	for i := range all {
		p := &all[i]
		r := relative{pid: int(p.Proc.P_pid), parent: int(p.Eproc.Ppid), group: int(p.Eproc.Pgid), start: startOf(p)}
		if p.Proc.P_stat != zombie && r.pid != os.Getpid() {
			r.isMarked = r.group == own && slices.Contains(readTags(r.pid), tag)
			found = append(found, r)
		}
	}
	return found
}

// readTags returns the words in SETTLE_RUN_ID of a process. The system hides the environment of some processes.
func readTags(pid int) []string {
	for entry := range bytes.SplitSeq(readEnvironBlock(pid), []byte{0}) {
		if words, ok := bytes.CutPrefix(entry, []byte("SETTLE_RUN_ID=")); ok {
			return strings.Fields(string(words))
		}
	}
	return nil
}
