package sources

import (
	"syscall"
	"time"
)

// ChangeTime returns when a file was last changed on this machine, the zero time for a
// missing one. Its time of modification would not do: dpkg, rpm and cp -p set it back.
func ChangeTime(path string) time.Time {
	var st syscall.Stat_t
	if syscall.Stat(path, &st) != nil {
		return time.Time{}
	}
	return time.Unix(st.Ctim.Unix())
}
