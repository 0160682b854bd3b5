package files

import (
	"time"

	"github.com/settle-cm/settle/model/disk"
)

// Dated is an entry with its times. A link is not followed.
type Dated struct {
	Kind              disk.Kind
	Mode, UID, GID    uint32
	Size              int64
	Modified, Changed time.Time
	Born              time.Time // zero where the file system does not record it
}

// Written returns when the content came to this machine. A copy or an archive may keep an older time of modification.
func (d Dated) Written() time.Time {
	if d.Born.After(d.Modified) {
		return d.Born
	}
	return d.Modified
}

// Made returns the birth, and without one the last modification.
func (d Dated) Made() time.Time {
	if d.Born.IsZero() {
		return d.Modified
	}
	return d.Born
}
