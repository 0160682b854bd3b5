//go:build !linux

package sources

import "time"

// ChangeTime returns the zero time: these systems have neither apt nor dnf.
func ChangeTime(string) time.Time { return time.Time{} }
