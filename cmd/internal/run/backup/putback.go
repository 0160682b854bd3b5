package backup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/providers/files"
)

// The limits of CanPutBack. A run that fails copies the entries there and back each time.
const (
	maxEntries = 1000
	maxBytes   = 16 << 20
)

// CanPutBack reports whether the entries at and below some paths are few, and that a copy of each is as good as the entry.
// The backup in dir may have nothing of them yet: PutBack would restore that too.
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

// PutBack restores the paths that have a copy in the backup in dir. It returns those that something else has taken since.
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

// Drop removes the copies of entries that are back in their places, and a backup that has no others.
func Drop(dir string, paths []string) {
	for _, path := range paths {
		_ = os.RemoveAll(filepath.Join(dir, path)) // a copy that stays does no harm
	}
	if _, entries := Measure(dir); entries == 0 {
		_ = os.RemoveAll(dir)
	}
}
