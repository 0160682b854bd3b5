//go:build !linux

package system

import "time"

// Clock returns 0: only systemd's times need it.
func Clock() time.Duration { return 0 }

// LockHolder returns "": the package managers that it is for run on Linux only.
func LockHolder(...string) (string, error) { return "", nil }
