package sources

import (
	"syscall"
	"time"
)

// ChangeTime returns the ctime of a file, or the zero time if it is missing. The mtime is unreliable, because dpkg, rpm and
// cp -p backdate it.
func ChangeTime(path string) time.Time {
	var st syscall.Stat_t
	if syscall.Stat(path, &st) != nil {
		return time.Time{}
	}
	return time.Unix(st.Ctim.Unix())
}
