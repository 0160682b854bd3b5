//go:build linux || darwin

package proc

import (
	"context"
	"os"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/settle-cm/settle/model"
)

// cancellationDelay is how long settle waits for its own signal after TERM has ended a command. GitLab and Jenkins
// cancel a job by sending TERM to one process at a time, children first. Without the wait, settle would start the next command.
const cancellationDelay = 3 * time.Second

// cancellationDeadline is the end of the latest wait, or nil. It also delays the commands of parallel resources.
var cancellationDeadline atomic.Pointer[time.Time]

var expectsCancellation atomic.Bool

// ExpectCancellation declares that a CI service may send TERM to a command before it sends TERM to this process. Run then
// starts no command for three seconds after TERM has ended a command. On GitLab, Run does so without this call.
func ExpectCancellation() { expectsCancellation.Store(true) }

// mayBeCancelled reports whether a CI service may have ended the command. A shell exits 143 if TERM has ended its child.
func mayBeCancelled(exit model.Exit) bool {
	isTerminated := exit.Signal == "SIGTERM" || exit.Code == 128+int(syscall.SIGTERM)
	return isTerminated && (expectsCancellation.Load() || os.Getenv("GITLAB_CI") == "true")
}

// awaitCancellation waits until cancellationDeadline. It returns *Interrupted as soon as ctx is cancelled.
func awaitCancellation(ctx context.Context) error {
	if deadline := cancellationDeadline.Load(); deadline != nil {
		_ = model.Sleep(ctx, time.Until(*deadline)) // ctx is checked below
		cancellationDeadline.CompareAndSwap(deadline, nil)
	}
	if ctx.Err() != nil {
		return &Interrupted{context.Cause(ctx)}
	}
	return nil
}
