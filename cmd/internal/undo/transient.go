package undo

import (
	"errors"
	"io/fs"
	"os"
)

// Under `backup: false`, a file's previous content is needed only for the automatic rollback. So its snapshot is "transient":
// the content is in a file beside the log, which is deleted when no rollback of that run is under way.

const hasNoBackup = "it has backup: false, so its previous content was not kept"

// dropTransient deletes the content of the transient snapshots, unless a failed rollback will be repeated.
func (r *Record) dropTransient() error {
	if r.hasFailed && !r.ended.Force {
		return nil
	}
	var copies []string
	var lost []int
	for n, it := range r.items {
		if !it.IsTransient || !it.isContent() {
			continue
		}
		if _, err := os.Lstat(r.nameCopy(it)); errors.Is(err, fs.ErrNotExist) { // no regular file was there
			continue
		}
		if copies = append(copies, r.nameCopy(it)); it.canRestore() {
			lost = append(lost, n)
		}
	}
	var errs []error
	if lost != nil {
		errs = append(errs, r.add(&entry{Lost: lost}, true))
		r.log.release()
	}
	for _, path := range copies { // also if the disk is too full for the entry
		errs = append(errs, os.Remove(path))
	}
	return errors.Join(errs...)
}
