//go:build unix

// Package loopback reserves local TCP ports for the servers that tests start.
package loopback

import (
	"runtime"
	"syscall"
	"testing"
)

// Port reserves a port on 127.0.0.1 that refuses connections until a server listens on it.
//
// A socket stays bound to the port until the test ends, so that no other test gets it before the server starts or while it
// restarts. Linux then never assigns it as an ephemeral port, but still lets a server bind it explicitly with SO_REUSEADDR.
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
	release := func() { _ = syscall.Close(fd) }
	if runtime.GOOS == "linux" {
		t.Cleanup(release)
	} else {
		defer release() // only Linux lets the server bind the port while this socket is open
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
