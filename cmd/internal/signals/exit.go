package signals

import (
	"os"
	"sync/atomic"
	"syscall"

	"github.com/settle-cm/settle/providers/proc"
)

// hasSeenInterrupt is set by PassOn at the first INT.
var hasSeenInterrupt atomic.Bool

// ExitProcess is os.Exit, except that settle dies by INT after Ctrl-C at a terminal. A shell shows both as 130.
func ExitProcess(code int) {
	if code == 128+int(syscall.SIGINT) && hasSeenInterrupt.Load() {
		proc.DieByInterrupt()
	}
	os.Exit(code) //nolint:forbidigo // only main calls this function
}
