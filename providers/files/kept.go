package files

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
)

// NameCopy returns where the undo record in dir stores its copy of the large file at path.
func NameCopy(dir, path string) string {
	sum := sha256.Sum256([]byte(path))
	return filepath.Join(dir, fmt.Sprintf("content-%x", sum[:16]))
}

// AreLinked reports whether two paths are hard links to the same file.
func AreLinked(a, b string) bool {
	first, err := os.Lstat(a)
	if err != nil {
		return false
	}
	second, err := os.Lstat(b)
	return err == nil && os.SameFile(first, second)
}
