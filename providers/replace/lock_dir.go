package replace

import "os"

// LockDir waits for the lock of a directory. It serves where a lock file must not be left, as in a user's project.
func LockDir(dir string) (unlock func(), err error) {
	file, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	if err := lockFile(file, true); err != nil {
		_ = file.Close() // nothing was written
		return nil, err
	}
	return func() { _ = file.Close() }, nil // closing it ends the lock
}
