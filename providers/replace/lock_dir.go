package replace

import "os"

// LockDir locks a directory, waiting if necessary. Use it where no lock file may be left behind, such as in a user's
// project.
func LockDir(dir string) (unlock func(), err error) {
	file, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	if err := lockFile(file, true); err != nil {
		_ = file.Close() // nothing was written
		return nil, err
	}
	return func() { _ = file.Close() }, nil // closing the file releases the lock
}
