package pkg

import (
	"context"
	"fmt"
	"time"

	"github.com/settle-cm/settle/model"
)

const (
	lockPace = 200 * time.Millisecond // polling interval for the package manager's locks
	// lockRaces limits the attempts that fail on a lock although no holder can be found afterwards. Beyond that, the lock
	// itself is assumed to be broken.
	lockRaces = 3
)

// waiter waits for other package manager processes, for at most `lock_timeout` in total.
type waiter struct {
	findHolder func() (string, error)
	isLocked   func(error) bool
	stage      model.Stage
	limit      time.Duration
	waited     time.Duration
}

// awaitLock waits until no other package manager is running, and reports whether it had to wait.
func (w *waiter) awaitLock(ctx context.Context) (found bool, err error) {
	start := time.Now()
	defer func() { w.waited += time.Since(start) }()
	for ; ; found = true {
		holder, err := w.findHolder()
		if err != nil || holder == "" {
			return found, err
		}
		if !found && w.stage.Output != nil { // a silent wait of minutes looks like a hang
			w.stage.Output([]byte("waiting for another package manager: " + holder))
		}
		if w.waited+time.Since(start) >= w.limit {
			return true, fmt.Errorf("another package manager runs: %s, waited %s", holder, w.limit)
		}
		if err := model.Sleep(ctx, lockPace); err != nil {
			return true, err
		}
	}
}

// patiently calls work. If work fails because another package manager took the lock, it waits and retries.
func (w *waiter) patiently(ctx context.Context, work func() error) error {
	for races := 1; ; {
		err := work()
		if err == nil || ctx.Err() != nil || !w.isLocked(err) {
			return err
		}
		switch found, waitErr := w.awaitLock(ctx); {
		case waitErr != nil:
			return waitErr
		case !found && races == lockRaces:
			return err
		case !found:
			races++
		}
	}
}
