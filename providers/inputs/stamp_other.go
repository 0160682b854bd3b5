//go:build !linux && !darwin

package inputs

import "os"

func openFile(path string) (*os.File, error) { return os.Open(path) }

// inspect returns the stamp, kind and attributes of a path. It knows no inode here, so that every content is
// read each time.
func inspect(path string) (stamp, state, attributes, error) {
	var a attributes
	a.target, _ = os.Readlink(path) // most paths are no symlinks
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return stamp{}, isMissing, a, err
	case info.IsDir():
		return stamp{}, isDirectory, a, nil
	case !info.Mode().IsRegular():
		return stamp{}, isSpecial, a, nil
	}
	a.isExecutable = info.Mode()&ownerExecutes != 0
	return stamp{}, isFile, a, nil
}
