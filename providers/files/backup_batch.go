//go:build linux || darwin

package files

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/providers/journal"
)

// creatingDirs is locked from the creation of a directory in a backup until its parent is synced. So a directory that exists
// survives a crash, and a later copy need not sync the directories above it.
var creatingDirs sync.Mutex

// unsyncedDirs is the set of the directories that have got new entries.
type unsyncedDirs map[string]bool

// makeDir creates a private directory and its missing parents.
func (u unsyncedDirs) makeDir(path string) error {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return nil
	}
	parent := filepath.Dir(path)
	if err := u.makeDir(parent); err != nil {
		return err
	}
	u[parent] = true
	return os.MkdirAll(path, 0o700) // unlike os.Mkdir, it accepts a directory that another run has just created
}

// makePlace creates the directories for the copy of path in the backup dir, and the backup's index.
func (u unsyncedDirs) makePlace(path, dir string) error {
	index := filepath.Join(dir, BackupIndex)
	isNew := !Exists(index)
	if isNew {
		if err := journal.PrepareBackup(dir); err != nil {
			return err
		}
	}
	if err := u.makeDir(filepath.Dir(filepath.Join(dir, path))); err != nil {
		return err
	}
	if isNew {
		u[dir] = true
		return os.WriteFile(index, nil, 0o600)
	}
	return nil
}

func (u unsyncedDirs) sync() error {
	for dir := range u {
		if err := syncDirectory(dir); err != nil {
			return fmt.Errorf("sync directory %s: %w", dir, err)
		}
	}
	return nil
}

// makeDurablePlace is makePlace for a single copy. It syncs the directories that it has changed.
func makeDurablePlace(path, dir string) error {
	creatingDirs.Lock()
	defer creatingDirs.Unlock()
	unsynced := unsyncedDirs{}
	err := unsynced.makePlace(path, dir)
	return errors.Join(err, unsynced.sync())
}

// BackUpVersions writes previous versions of files to the backup dir, and syncs each directory and the index once. Like Backup,
// it keeps a copy that exists. It goes on after an error, because the versions exist only in memory, and returns the first
// error. isQuiet sets Saved.IsQuiet.
func BackUpVersions(versions []Version, dir string, isQuiet bool) (err error) {
	creatingDirs.Lock()
	defer creatingDirs.Unlock()
	role := roleCopy
	if isQuiet {
		role = roleQuiet
	}
	var index indexLines
	unsynced := unsyncedDirs{}
	for _, v := range versions {
		index.text = append(index.text, describeAbove(v.Path, dir).text...)
		failure := unsynced.writeVersion(v, dir)
		if st, ok := v.Info.Sys().(*syscall.Stat_t); ok && failure == nil {
			modified := unix.NsecToTimespec(v.Info.ModTime().UnixNano())
			index.add(role, v.Path, &unix.Stat_t{Mode: st.Mode, Uid: st.Uid, Gid: st.Gid, Mtim: modified}, readLabel(v.Path))
		} else if err == nil && !errors.Is(failure, errHasCopy) {
			err = fmt.Errorf("back up %s: %w", v.Path, failure)
		}
	}
	unindexed := errors.Join(appendIndex(dir, index.text), unsynced.sync())
	if err == nil && unindexed != nil {
		err = fmt.Errorf("write the backup %s: %w", dir, unindexed)
	}
	return err
}

var errHasCopy = errors.New("the backup has an older copy")

// writeVersion writes the copy of v to the backup dir, and syncs that file.
func (u unsyncedDirs) writeVersion(v Version, dir string) error {
	if err := u.makePlace(v.Path, dir); err != nil {
		return err
	}
	to := filepath.Join(dir, v.Path)
	copied, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return errHasCopy
	} else if err != nil {
		return err
	}
	u[filepath.Dir(to)] = true
	_, err = copied.Write(v.Content)
	if err = errors.Join(err, copied.Sync(), copied.Close()); err != nil {
		_ = os.Remove(to) // settle restore would take a partial copy for the whole file
	}
	return err
}
