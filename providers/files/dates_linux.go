package files

import (
	"time"

	"golang.org/x/sys/unix"
)

// ReadDates returns the metadata of path, without following a symlink or triggering an automount.
func ReadDates(path string) (Dated, error) {
	var st unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, unix.AT_SYMLINK_NOFOLLOW|unix.AT_NO_AUTOMOUNT, unix.STATX_BASIC_STATS|unix.STATX_BTIME, &st)
	if err != nil {
		return Dated{}, err
	}
	toTime := func(t unix.StatxTimestamp) time.Time { return time.Unix(t.Sec, int64(t.Nsec)) }
	d := Dated{
		Kind: kind(&unix.Stat_t{Mode: uint32(st.Mode)}), Mode: uint32(st.Mode) & 0o7777, UID: st.Uid, GID: st.Gid, Size: int64(st.Size),
		Modified: toTime(st.Mtime), Changed: toTime(st.Ctime),
	}
	if st.Mask&unix.STATX_BTIME != 0 && st.Btime.Sec > 0 {
		d.Born = toTime(st.Btime)
	}
	return d, nil
}
