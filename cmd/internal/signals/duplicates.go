package signals

import (
	"os"
	"syscall"
	"time"
)

// duplicateTime is how long after a signal another signal counts as a duplicate.
const duplicateTime = 500 * time.Millisecond

// Duplicates recognises a signal that arrives twice for one event. Ctrl-C reaches the whole process group, and a parent
// such as npm or go tool then forwards its own copy. timeout signals both its child and the group. The duplicate may be
// a different signal: foreman sends TERM right after Ctrl-C, and logind sends HUP right after TERM. As a second signal,
// the duplicate would kill the commands without their grace period.
type Duplicates struct {
	last os.Signal // the latest signal that was no duplicate
	at   time.Time
}

// Observe records a signal that has arrived at now, and reports whether it is a duplicate.
func (d *Duplicates) Observe(by os.Signal, now time.Time) (isDuplicate bool) {
	if now.Sub(d.at) < duplicateTime && (by == d.last || !isLeftToCommand(d.last)) {
		return true
	}
	d.last, d.at = by, now
	return false
}

// isLeftToCommand reports whether a signal is from a key that a command with the terminal has survived so far. The key
// has not interrupted the run, so a TERM that follows it must.
func isLeftToCommand(by os.Signal) bool {
	claims.Lock()
	defer claims.Unlock()
	isOfKey := by == syscall.SIGINT || by == syscall.SIGQUIT
	return isOfKey && claims.keys != nil && !claims.keys.watch.hasSignal.Load()
}
