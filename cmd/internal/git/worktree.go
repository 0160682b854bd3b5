package git

import (
	"os"
	"path/filepath"
)

// FindTop returns the top of the work tree around a directory, without links, or "". It starts no program.
func FindTop(dir string) string {
	dir = Resolve(dir)
	for last := ""; dir != last; last, dir = dir, filepath.Dir(dir) {
		if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil {
			return dir
		}
	}
	return ""
}

// Resolve returns an absolute path without links, as git prints it. The end of the path may be missing.
func Resolve(path string) string {
	path, _ = filepath.Abs(path) // without a working directory it is empty, and matches no other path
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	if path == "" || path == filepath.Dir(path) {
		return path
	}
	return filepath.Join(Resolve(filepath.Dir(path)), filepath.Base(path))
}

// isWithin reports whether a directory lies in a work tree. None lies in "".
func isWithin(dir, workTree string) bool {
	below, err := filepath.Rel(Resolve(workTree), Resolve(dir))
	return workTree != "" && err == nil && filepath.IsLocal(below)
}
