//go:build !linux

package files

import "os"

// LinkOut links nothing: this system does not tell whether a file has a writer.
func LinkOut(_, _ string) bool { return false }

// LinkBack links nothing.
func LinkBack(_, _ string) (done bool, err error) { return false, nil }

// MoveToBackup moves nothing.
func MoveToBackup(_, _ string, _ int) (done bool, err error) { return false, nil }

// SyncData is Sync.
func SyncData(file *os.File) error { return file.Sync() }
