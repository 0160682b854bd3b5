package argfiles

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/settle-cm/settle/cmd/internal/git"
	"github.com/settle-cm/settle/model/shelltext"
)

// FindNearest returns the path of the nearest DefaultManifest: in the working directory, or above it up to the root of the
// git checkout. If there is none, it returns DefaultManifest, so that reading it gives the usual error.
//
// It refuses a manifest further up that belongs to another user. Anyone who can write to a parent directory, such as /tmp,
// could otherwise choose the commands that run.
//
// outer has the further manifests up to that root, the nearest first, without the files of other users.
func FindNearest() (nearest string, outer []string, err error) {
	all := listUpTo(git.FindTop("."), DefaultManifest)
	switch {
	case len(all) == 0:
		return DefaultManifest, nil, nil
	case all[0] != DefaultManifest && belongsToOther(all[0]):
		return "", nil, fmt.Errorf("%s belongs to another user: if you trust it, name it with -f %s", all[0], shelltext.Quote(all[0]))
	}
	return all[0], slices.DeleteFunc(all[1:], belongsToOther), nil
}

// findUpTo returns the first result of listUpTo, or "".
func findUpTo(top string, names ...string) string {
	if all := listUpTo(top, names...); len(all) > 0 {
		return all[0]
	}
	return ""
}

// listUpTo returns a file with one of the names for the working directory and for each directory above it up to top, the
// nearest first. If top is "", it searches only the working directory. Like git, it follows the real parents, not the parents of
// a symlink in $PWD.
func listUpTo(top string, names ...string) (paths []string) {
	if name := findIn(".", names); name != "" {
		paths = append(paths, name)
	}
	if top == "" {
		return paths
	}
	up := ""
	for dir := git.Resolve("."); dir != top && dir != filepath.Dir(dir); {
		dir, up = filepath.Dir(dir), filepath.Join(up, "..")
		name := findIn(dir, names)
		if name == "" {
			continue
		}
		if git.Resolve(up) != dir { // filepath.Abs removes .. from $PWD, which would lead to the parent of a symlink
			up = dir
		}
		paths = append(paths, filepath.Join(up, name))
	}
	return paths
}

// findIn returns the first of the names that exists in dir, or "".
func findIn(dir string, names []string) string {
	for _, name := range names {
		if mayExist(filepath.Join(dir, name)) {
			return name
		}
	}
	return ""
}

// mayExist is also true for a dangling symlink, so that a broken manifest is reported instead of being passed over.
func mayExist(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// belongsToOther reports whether another user owns the file or the symlink at path, or the symlink's target.
func belongsToOther(path string) bool {
	for _, stat := range []func(string) (fs.FileInfo, error){os.Lstat, os.Stat} {
		info, err := stat(path)
		if err != nil { // reading the file reports the error
			continue
		}
		if owner, isKnown := findOwner(info); isKnown && !isTrustedOwner(owner, os.Geteuid(), os.Getenv("SUDO_UID")) {
			return true
		}
	}
	return false
}

// isTrustedOwner accepts the files of the user who runs settle, and the files of root, who could change them anyway. Root
// also accepts the files of the user who ran sudo.
func isTrustedOwner(owner, euid int, sudoUID string) bool {
	if owner == euid || owner == 0 {
		return true
	}
	return euid == 0 && strconv.Itoa(owner) == sudoUID
}
