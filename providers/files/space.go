//go:build linux || darwin

package files

import "golang.org/x/sys/unix"

// ReadFreeSpace returns the bytes available to unprivileged users on the file system of path, if the file system reports
// that.
func ReadFreeSpace(path string) (bytes int64, isKnown bool) {
	var st unix.Statfs_t
	if unix.Statfs(path, &st) != nil || st.Blocks == 0 {
		return 0, false
	}
	return int64(st.Bavail) * int64(st.Bsize), true //nolint:unconvert // no disk has 2^63 bytes; the types differ by system
}
