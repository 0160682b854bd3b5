//go:build linux || darwin

package files

import (
	"time"

	"golang.org/x/sys/unix"
)

// SetModified sets the modification time of the entry at an absolute path, and keeps its access time. Unlike os.Chtimes, it
// follows neither a symlink at path, nor another user's symlink in a parent directory.
func SetModified(path string, modified time.Time) error {
	p, base, err := openParent(path)
	if err != nil {
		return err
	}
	defer p.close()
	st, err := p.stat(base)
	if err == nil {
		times := []unix.Timespec{st.Atim, unix.NsecToTimespec(modified.UnixNano())}
		err = unix.UtimesNanoAt(p.fd, base, times, unix.AT_SYMLINK_NOFOLLOW)
	}
	if err != nil {
		return fail("set the time of", path, err)
	}
	return nil
}
