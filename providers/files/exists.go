package files

import (
	"errors"
	"io/fs"
	"os"
)

// Exists reports whether path exists. It also returns true if that cannot be determined, as on a permission error.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}
