//go:build !linux

package inputs

import "os"

func openFile(path string) (*os.File, error) { return os.Open(path) }

// look returns the stamp and the kind of a path. It knows no inode here, so that every content is
// read each time.
func look(path string) (stamp, state, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return stamp{}, isMissing, err
	case info.IsDir():
		return stamp{}, isDirectory, nil
	case !info.Mode().IsRegular():
		return stamp{}, isSpecial, nil
	}
	return stamp{}, isFile, nil
}
