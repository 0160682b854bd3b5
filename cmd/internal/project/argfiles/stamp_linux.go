package argfiles

import (
	"syscall"
	"time"
)

// clockTick is the coarsest resolution of a file system's times: two seconds on FAT.
const clockTick = 2 * time.Second

// stamp has the attributes of a file that a write changes. The zero value means that the file has to be read.
type stamp struct {
	inode                   uint64
	size, modified, changed int64
}

// readStamp returns the zero stamp if a write might not change the stamp. That is so for a file that has just been written,
// and for the files in /proc, whose size is 0.
func readStamp(path string) stamp {
	var st syscall.Stat_t
	if syscall.Stat(path, &st) != nil || st.Size == 0 {
		return stamp{}
	}
	s := stamp{st.Ino, st.Size, st.Mtim.Nano(), st.Ctim.Nano()}
	if time.Since(time.Unix(0, max(s.modified, s.changed))) <= clockTick {
		return stamp{}
	}
	return s
}
