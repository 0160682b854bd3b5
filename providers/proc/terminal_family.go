//go:build linux || darwin

package proc

import (
	"maps"
	"slices"
)

// relative is a running process that may belong to a command on the terminal.
type relative struct {
	pid, parent, group int
	start              uint64 // distinguishes it from a later process with the same pid
	isMarked           bool   // it belongs to the command, whatever its parent is
}

// family finds the processes of a command on the terminal, which has no group or session of its own.
type family struct {
	tag     string           // see Command.ProcessTag
	members map[int]relative // the result of the last scan, by pid; a member stays one when its parent ends
	groups  map[int]bool     // the process groups that members have had
}

func newFamily(tag string) family {
	return family{tag: tag, members: map[int]relative{}, groups: map[int]bool{}}
}

// list returns the pids of the command's running processes, or nil. leader is the command's own process, or 0 once it is reaped.
func (f *family) list(leader int) []int {
	all, members := listRelatives(f.tag), map[int]relative{}
	if leader != 0 {
		members[leader] = relative{pid: leader} // also where the system lists no processes
	}
	for count := -1; count != len(members); {
		count = len(members)
		for _, r := range all {
			known, wasMember := f.members[r.pid]
			_, isChild := members[r.parent]
			isKnown := r.pid == leader || wasMember && known.start == r.start
			if isKnown || isChild || r.isMarked {
				members[r.pid], f.groups[r.group] = r, true
			}
		}
	}
	f.members = members
	return slices.Sorted(maps.Keys(members))
}
