//go:build !unix

package watchdog

import "time"

var began = time.Now()

// readCPUTime returns the time on the clock, for systems without getrusage.
func readCPUTime() time.Duration { return time.Since(began) }
