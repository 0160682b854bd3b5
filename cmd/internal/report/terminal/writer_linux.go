package terminal

import (
	"os"

	"golang.org/x/sys/unix"
)

// writeNow writes as many bytes as a file takes without waiting, and returns their number. That is
// 0 for a file that cannot do this, such as a terminal or a pipe before Linux 6.4, and after any
// error: the ordinary write that follows reports it.
func writeNow(f *os.File, p []byte) (n int) {
	raw, err := f.SyscallConn()
	if err != nil {
		return 0
	}
	_ = raw.Control(func(fd uintptr) {
		n, _ = unix.Pwritev2(int(fd), [][]byte{p}, -1, unix.RWF_NOWAIT) // -1 is the position of the file
	})
	return max(n, 0)
}
