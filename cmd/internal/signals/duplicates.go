package signals

import (
	"os"
	"time"
)

// duplicateTime is how long a repetition of a signal counts as a duplicate.
const duplicateTime = 500 * time.Millisecond

// Duplicates recognises a signal that arrives twice for one event. Ctrl-C reaches the whole process group, and a parent
// such as npm or go tool then forwards its own copy. timeout signals both its child and the group. As a second signal,
// the duplicate would kill the commands without their grace period.
type Duplicates struct {
	last os.Signal // the latest signal that was no duplicate
	at   time.Time
}

// Observe records a signal that has arrived at now, and reports whether it is a duplicate.
func (d *Duplicates) Observe(by os.Signal, now time.Time) (isDuplicate bool) {
	if by == d.last && now.Sub(d.at) < duplicateTime {
		return true
	}
	d.last, d.at = by, now
	return false
}
