//go:build unix

package server

import (
	"errors"
	"os"
	"syscall"
)

type lockKind int16

const (
	unlocked  lockKind = syscall.F_UNLCK
	shared    lockKind = syscall.F_RDLCK
	exclusive lockKind = syscall.F_WRLCK
)

// setLock changes a file's lock atomically, which flock cannot do. It blocks only when acquiring a shared lock, because
// exclusive locks are held just long enough to unpack.
func setLock(file *os.File, kind lockKind) error {
	command := syscall.F_SETLK
	if kind == shared {
		command = syscall.F_SETLKW
	}
	for {
		if err := syscall.FcntlFlock(file.Fd(), command, &syscall.Flock_t{Type: int16(kind)}); !errors.Is(err, syscall.EINTR) {
			return err
		}
	}
}
