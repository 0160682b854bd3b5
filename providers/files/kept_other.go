//go:build !linux

package files

import "os"

// LinkOut always returns false, because this system cannot detect whether a file is open for writing.
func LinkOut(_, _ string) bool { return false }

// LinkBack does nothing on this system.
func LinkBack(_, _ string) (done bool, err error) { return false, nil }

// MoveToBackup does nothing on this system.
func MoveToBackup(_, _ string, _ int) (done bool, err error) { return false, nil }

// SyncData calls file.Sync.
func SyncData(file *os.File) error { return file.Sync() }
