package backup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/providers/files"
)

// The limits for CanPutBack. They are low because every failing run copies the files to the backup and back.
const (
	maxEntries = 1000
	maxBytes   = 16 << 20
)

// CanPutBack reports whether the trees at paths are small and can be restored exactly from a backup. It returns false if
// the backup in dir already contains one of the paths, because PutBack would restore that older copy too.
func CanPutBack(dir string, paths []string) bool {
	var entries, bytes int64
	count := func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		entries, bytes = entries+1, bytes+info.Size()
		if entries > maxEntries || bytes > maxBytes || !files.IsCopiedWhole(path) {
			return errors.ErrUnsupported
		}
		return nil
	}
	for _, path := range paths {
		if _, err := os.Lstat(filepath.Join(dir, path)); err == nil || filepath.WalkDir(path, count) != nil {
			return false
		}
	}
	return true
}

// PutBack restores paths from the backup in dir. It skips and returns the paths that have been created again in the
// meantime.
func PutBack(dir string, paths []string) (taken []string, err error) {
	opts := Options{Dir: dir}
	for _, path := range paths {
		_, noCopy := os.Lstat(filepath.Join(dir, path))
		_, missing := os.Lstat(path)
		if missing != nil {
			opts.Paths = append(opts.Paths, path)
		} else if noCopy == nil {
			taken = append(taken, path)
		}
	}
	if len(opts.Paths) == 0 {
		return taken, nil
	}
	items, err := Select(opts)
	PutAll(items, opts)
	for _, item := range items {
		if item.Status == Failed || item.Status == Exists {
			return taken, errors.Join(fmt.Errorf("restore %s: %s", item.Path, item.Status), item.Err)
		}
	}
	return taken, err
}

// Drop deletes the backup copies of restored paths, and the backup directory if it is then empty.
func Drop(dir string, paths []string) {
	for _, path := range paths {
		_ = os.RemoveAll(filepath.Join(dir, path)) // a leftover copy is harmless
	}
	if _, entries := Measure(dir); entries == 0 {
		_ = os.RemoveAll(dir)
	}
}
