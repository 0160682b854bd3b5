package files

import (
	"errors"
	"io/fs"
	"os"
)

// Exists reports whether a path has an entry, or may have one that settle cannot see.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}
