//go:build unix

package file

import "syscall"

// initialUmask is the umask with which the process started. The system call can read the umask only by changing it for all
// threads, so it runs before main, when nothing creates files yet.
var initialUmask = func() uint32 {
	mask := syscall.Umask(0o077)
	syscall.Umask(mask)
	return uint32(mask)
}()
