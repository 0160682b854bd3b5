package system

import (
	"errors"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// Clock returns the time of the monotonic clock, which is the same for all processes.
func Clock() time.Duration {
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &now) // it fails for an unknown clock only
	return time.Duration(now.Nano())
}

// LockHolder describes the process that holds a POSIX lock on one of the files, as
// DescribeProcess does. It returns "" when all of them are free or missing.
func LockHolder(files ...string) (string, error) {
	for _, name := range files {
		file, err := os.OpenFile(name, os.O_RDWR, 0)
		if errors.Is(err, os.ErrNotExist) {
			continue
		}
		if err != nil {
			return "", fmt.Errorf("open lock: %w", err)
		}
		lock := unix.Flock_t{Type: unix.F_WRLCK}
		err = unix.FcntlFlock(file.Fd(), unix.F_GETLK, &lock)
		_ = file.Close() // nothing was written
		switch {
		case err != nil:
			return "", fmt.Errorf("read lock %s: %w", name, err)
		case lock.Type != unix.F_UNLCK:
			if holder := DescribeProcess(int(lock.Pid)); holder != "" {
				return holder, nil
			}
			return fmt.Sprintf("pid %d", lock.Pid), nil // of another pid namespace, or it ended just now
		}
	}
	return "", nil
}
