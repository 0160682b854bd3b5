// Package activity counts the work of this process that may change files: child processes, and resources that are being
// applied. providers/inputs reuses what it has read from the disk only while the count stays the same.
package activity

import "sync/atomic"

var begun, ended atomic.Uint64

// Begin records the start of such work. Call End after it.
func Begin() { begun.Add(1) }

// End records the end of the work.
func End() { ended.Add(1) }

// Count returns how often work has begun, and whether all of it has ended.
func Count() (count uint64, isIdle bool) {
	done := ended.Load() // first, so that work which begins between the two loads counts as running
	count = begun.Load()
	return count, count == done
}
