package git

import (
	"context"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/model/disk"
)

// FindTop returns the root of the work tree that contains dir, with symlinks resolved, or "". It does not run git.
func FindTop(dir string) string {
	dir = Resolve(dir)
	for last := ""; dir != last; last, dir = dir, filepath.Dir(dir) {
		if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil {
			return dir
		}
	}
	return ""
}

// FindWorkTree is like FindTop, but also returns the repository. Without a .git, it uses GIT_WORK_TREE, as a deploy hook sets it.
func FindWorkTree(ctx context.Context, dir string) (top string, repository Repository) {
	if top = FindTop(dir); top != "" || !isInNamedWorkTree(dir) {
		return top, In(top)
	}
	top = Resolve(os.Getenv("GIT_WORK_TREE"))
	return top, OfProject(ctx, top)
}

// Resolve makes path absolute and resolves symlinks, as git does in its output. The last elements of path need not exist.
func Resolve(path string) string {
	path, _ = filepath.Abs(path) // on error, path is empty and matches no other path
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	if path == "" || path == filepath.Dir(path) {
		return path
	}
	return filepath.Join(Resolve(filepath.Dir(path)), filepath.Base(path))
}

// isInNamedWorkTree reports whether dir is inside GIT_WORK_TREE, and not inside a checkout nested in it.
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
