package files

import (
	"time"

	"github.com/settle-cm/settle/model/disk"
)

// Dated is a file's metadata, including its timestamps. Symlinks are not followed.
type Dated struct {
	Kind              disk.Kind
	Mode, UID, GID    uint32
	Size              int64
	Modified, Changed time.Time
	Born              time.Time // zero where the file system does not record it
}

// Written estimates when the content arrived on this machine: the later of birth time and mtime. Copying or unpacking may
// preserve an older mtime.
func (d Dated) Written() time.Time {
	if d.Born.After(d.Modified) {
		return d.Born
	}
	return d.Modified
}

// Made returns the birth time, or the mtime if the birth time is unknown.
func (d Dated) Made() time.Time {
	if d.Born.IsZero() {
		return d.Modified
	}
	return d.Born
}
