package files

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/internal/selinux"
)

// Disk returns the functions of this package as a resource type receives them.
func Disk() disk.Functions {
	f := disk.Functions{
		Look: Look, Follow: Follow, Real: Real, Open: Open, OpenSource: OpenSource, Contents: Contents, Obstacle: Obstacle, IsWritable: IsWritable,
		Put: Put, Adjust: Adjust, FindStrays: FindStrays, MayGive: MayGive, Remove: Remove, Sweep: Sweep, Backup: Backup, Attributes: ReadAttributes,
	}
	if selinux.IsOn() {
		f.FindDrift, f.Relabel, f.ExpectLabels = findDrift, relabel, selinux.Expect
	}
	return f
}

func findDrift(path string, have disk.State, declared string) (string, error) {
	return selinux.FindDrift(disk.Entry{Path: cmp.Or(have.Path, path), Kind: have.Kind}, have.Label, declared)
}

// LacksLabelProgram reports whether SELinux is on, and the program is missing that knows the labels of the policy.
func LacksLabelProgram() bool { return selinux.IsOn() && selinux.FindProgram() == "" }

// OpenSource opens the file that a path leads to for reading: see OpenThrough.
func OpenSource(path string) (fs.File, error) {
	file, err := OpenThrough(path, os.O_RDONLY)
	if err != nil {
		return nil, err
	}
	return file, nil
}

// Real returns an absolute path without links, as far as it exists.
func Real(path string) string {
	if hasNoLinks(path) {
		return filepath.Clean(path)
	}
	if real, err := filepath.EvalSymlinks(path); err == nil {
		return real
	}
	if dir := filepath.Dir(path); path != "" && dir != path {
		return filepath.Join(Real(dir), filepath.Base(path))
	}
	return path
}
