package git

import (
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/model/disk"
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

// isInNamedWorkTree reports whether a directory lies in GIT_WORK_TREE, and in no other checkout inside it.
func isInNamedWorkTree(dir string) bool {
	named := os.Getenv("GIT_WORK_TREE")
	if named == "" {
		return false
	}
	named = Resolve(named)
	top := FindTop(dir)
	isNested := top != named && disk.IsWithin(top, named)
	return disk.IsWithin(Resolve(dir), named) && !isNested
}
