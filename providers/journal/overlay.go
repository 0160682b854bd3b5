package journal

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/providers/replace"
)

// moveByLinks moves the state directory to path if overlayfs refuses to rename it, because it is from an image layer. The
// state appears at path in one step, already locked, so a crash leaves at least one whole state.
func (j *Journal) moveByLinks(path string) error {
	from, staged := j.store.Path(), j.store.markerFile()+".moving"
	if err := errors.Join(j.closeForReopening(), os.RemoveAll(staged)); err != nil {
		return err
	}
	if err := linkTree(from, staged); err != nil {
		return err
	}
	lock, err := j.lockAnew(filepath.Join(staged, layout[holderFile].name))
	if err != nil {
		return err
	}
	if err := os.Rename(staged, path); err != nil {
		return errors.Join(err, lock.Close())
	}
	previous := j.lock
	defer previous.Close()
	j.lock = lock
	if err := replace.SyncDir(filepath.Dir(path)); err != nil {
		return err
	}
	return os.RemoveAll(from)
}

// closeForReopening syncs and closes the journal's file. The next record opens it again.
func (j *Journal) closeForReopening() error {
	if j.file == nil {
		return nil
	}
	err := errors.Join(j.append(nil, true), j.file.Close())
	j.file, j.write, j.sync = nil, nil, nil
	return err
}

// lockAnew replaces the file at path with a lock that this run holds. On overlayfs, a hard link may not share a lock.
func (j *Journal) lockAnew(path string) (*os.File, error) {
	if err := os.Remove(path); err != nil {
		return nil, err
	}
	file, err := openFile(path, os.O_RDWR)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(lockFile(file), j.self.writeTo(file)); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// linkTree creates the directory to, with a hard link to each file below from.
func linkTree(from, to string) error {
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	if err := makeDir(to); err != nil {
		return err
	}
	for _, e := range entries {
		link := os.Link
		if e.IsDir() {
			link = linkTree
		}
		if err := link(filepath.Join(from, e.Name()), filepath.Join(to, e.Name())); err != nil {
			return err
		}
	}
	return replace.SyncDir(to)
}
