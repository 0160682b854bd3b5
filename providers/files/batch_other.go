//go:build !linux

package files

import "github.com/settle-cm/settle/model/disk"

// Batch stays empty on this system, which cannot sync a single file system.
type Batch struct{}

// CanBatch returns false.
func CanBatch(string, *disk.NewFile) bool { return false }

// Put calls the function Put.
func (*Batch) Put(path string, n disk.NewFile) (done bool, lost []string, err error) {
	return Put(path, n)
}

// IsFull returns false.
func (*Batch) IsFull() bool { return false }

// Flush does nothing.
func (*Batch) Flush() (done bool, err error) { return false, nil }
