//go:build unix

package watchdog

import (
	"syscall"
	"time"
)

// readCPUTime returns the CPU time of this process.
func readCPUTime() time.Duration {
	var use syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &use) // it fails only for wrong arguments
	return time.Duration(use.Utime.Nano() + use.Stime.Nano())
}
