package proc

import "golang.org/x/sys/unix"

// The ioctl requests that read and set the mode of a terminal.
const getTermios, setTermios = unix.TCGETS, unix.TCSETS

// listRelatives returns the running processes that are not older than settle, and marks those that have the tag.
func listRelatives(tag string) (found []relative) {
	for _, c := range listCandidates() {
		if s, ok := readStat(c.pid); ok && !s.isDead() {
			found = append(found, relative{pid: c.pid, parent: s.parent, group: s.group, start: s.start, isMarked: c.hasTag(tag)})
		}
	}
	return found
}
