//go:build unix

// Package loopback has ports for the servers that tests start.
package loopback

import (
	"runtime"
	"syscall"
	"testing"
)

// Port returns a port of 127.0.0.1 that refuses connections until a server listens on it.
//
// A port that was only free for a moment may go to another test before its server starts, or
// while that restarts. So a socket stays bound to it until the test ends. Linux then gives the port to
// nobody who asks for any port, but to a server that names it and sets SO_REUSEADDR, as servers do.
func Port(t *testing.T) int {
	t.Helper()
	syscall.ForkLock.RLock()
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err == nil {
		syscall.CloseOnExec(fd)
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		t.Fatal(err)
	}
	release := func() { _ = syscall.Close(fd) } // nothing was written
	if runtime.GOOS == "linux" {
		t.Cleanup(release)
	} else {
		defer release() // other systems would refuse the server too
	}
	var address syscall.Sockaddr
	if err = syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1); err == nil {
		err = syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}})
	}
	if err == nil {
		address, err = syscall.Getsockname(fd)
	}
	if err != nil {
		t.Fatal(err)
	}
	return address.(*syscall.SockaddrInet4).Port
}
