// Package replace replaces files in one step: readers see the old file or the new one,
// also after a power loss, and an error leaves the old one.
package replace

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/settle-cm/settle/model"
)

// File replaces the file at path. The mode holds whatever the umask is.
func File(path string, text []byte, mode fs.FileMode) error {
	temp, err := Create(path, mode)
	if err != nil {
		return err
	}
	if err = temp.Chmod(mode); err == nil {
		_, err = temp.Write(text)
	}
	return Finish(temp, path, err)
}

// Symlink points the link at path to target. It does not sync the directory.
func Symlink(target, path string) error {
	temp := tempName(path)
	if err := os.Symlink(target, temp); err != nil {
		return nameFile(err, path)
	}
	err := os.Rename(temp, path)
	if err != nil {
		_ = os.Remove(temp) // the error of the rename is reported
	}
	return nameFile(err, path)
}

// tempPrefix begins the name of a file that is not complete yet.
const tempPrefix = ".settle-"

// tempName returns a random name in the directory of path.
func tempName(path string) string { return filepath.Join(filepath.Dir(path), tempPrefix+rand.Text()) }

// Sweep removes the files that killed writers have left in a directory. A writer that still
// works there would fail.
func Sweep(dir string) {
	entries, _ := os.ReadDir(dir) // what stays does no harm
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), tempPrefix) {
			_ = os.Remove(filepath.Join(dir, entry.Name()))
		}
	}
}

// Create opens a new file beside path, with what the umask leaves of the mode. Its name is
// random, because others may write to the directory too.
func Create(path string, mode fs.FileMode) (*os.File, error) {
	file, err := os.OpenFile(tempName(path), os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	return file, nameFile(err, path)
}

// nameFile puts the path that the user knows in the place of the random one, so that equal errors
// have equal texts.
func nameFile(err error, path string) error {
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		return &fs.PathError{Op: failed.Op, Path: path, Err: failed.Err}
	}
	if failed, ok := errors.AsType[*os.LinkError](err); ok {
		return &fs.PathError{Op: failed.Op, Path: path, Err: failed.Err}
	}
	return err
}

// Finish syncs a complete file and renames it to path. With an error of its writer it
// removes the file and returns the error.
func Finish(temp *os.File, path string, err error) error {
	if err == nil {
		err = temp.Sync()
	}
	err = errors.Join(err, temp.Close())
	if err == nil {
		err = os.Rename(temp.Name(), path)
	}
	if err != nil {
		_ = os.Remove(temp.Name()) // the error that counts is the one before
		return nameFile(err, path)
	}
	return SyncDir(filepath.Dir(path))
}

// ErrLocked is returned when another process has the lock of a file.
var ErrLocked = errors.New("another process has the lock")

// Lock locks the file at path, which it creates, until unlock is called or the process ends. With
// wait it waits for another process, else it returns ErrLocked.
func Lock(path string, wait bool) (unlock func(), err error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	if err := lockFile(file, wait); err != nil {
		_ = file.Close() // nothing was written
		return nil, err
	}
	return func() { _ = file.Close() }, nil // closing it ends the lock
}

// SyncDir makes the names in a directory survive a power loss. Some file systems sync no
// directories, and a directory that may only be written cannot be opened.
func SyncDir(dir string) error {
	file, err := os.Open(dir)
	if errors.Is(err, fs.ErrPermission) {
		return nil
	}
	if err != nil {
		return err
	}
	defer file.Close() // nothing was written
	if err := file.Sync(); err != nil && !errors.Is(err, syscall.EINVAL) && !errors.Is(err, syscall.ENOTSUP) {
		return err
	}
	return nil
}

// IsDiskFull reports whether a write has failed for lack of space or quota.
func IsDiskFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// ExplainError returns an error of a write without operation and path, and with the next
// step.
func ExplainError(err error) error {
	err = model.WithoutPath(err)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%w: make its directory first", err)
	case errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.EROFS):
		return fmt.Errorf("%w: choose a place that you may write to", err)
	case IsDiskFull(err):
		return fmt.Errorf("%w: make room there", err)
	case errors.Is(err, syscall.EISDIR):
		return fmt.Errorf("%w: name a file in it", err)
	}
	return err
}
