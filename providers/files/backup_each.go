//go:build linux || darwin

package files

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/model/disk"
)

// maxSynced is the number of entries up to which BackUpEach syncs each copy. Beyond it, one sync of the file system is
// faster.
const maxSynced = 16

// BackUpEach is like Backup for many entries, but copies a directory without its contents. It skips an entry that is
// gone.
func BackUpEach(paths []string, dir string) error {
	creatingDirs.Lock()
	defer creatingDirs.Unlock()
	b := &backupBatch{dir: dir, unsynced: unsyncedDirs{}, syncsEach: len(paths) <= maxSynced}
	var err error
	for i := 0; err == nil && i < len(paths); i++ {
		if err = b.add(paths[i]); err != nil {
			err = fmt.Errorf("back up %s: %w", paths[i], err)
		}
	}
	if len(b.index.text) == 0 {
		return err
	}
	if unsaved := errors.Join(appendIndex(dir, b.index.text), b.sync()); err == nil && unsaved != nil {
		return fmt.Errorf("write the backup %s: %w", dir, unsaved)
	}
	return err
}

// backupBatch is one call of BackUpEach.
type backupBatch struct {
	dir       string
	index     indexLines
	unsynced  unsyncedDirs
	syncsEach bool
}

func (b *backupBatch) add(path string) error {
	p, base, err := openParent(path)
	if err != nil {
		return ignoreGone(err)
	}
	defer p.close()
	st, err := p.stat(base)
	if err != nil {
		return ignoreGone(err)
	}
	above, to := describeAbove(path, b.dir), filepath.Join(b.dir, path)
	if err := b.unsynced.makePlace(path, b.dir); err != nil {
		return err
	}
	b.index.text = append(b.index.text, above.text...)
	b.index.add(roleCopy, path, &st, readLabel(p.join(base)))
	b.unsynced[filepath.Dir(to)] = true
	switch kind(&st) {
	case disk.Regular:
		err = p.backUpFile(base, to, b.syncsEach)
	case disk.Directory:
		err = os.Mkdir(to, 0o700)
	default:
		err = p.backUp(base, b.dir, path, &indexLines{})
	}
	if errors.Is(err, fs.ErrExist) { // the older copy stays
		return nil
	}
	return err
}

func ignoreGone(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

func (b *backupBatch) sync() error {
	if b.syncsEach {
		return b.unsynced.sync()
	}
	dir, err := os.Open(b.dir)
	if err != nil {
		return err
	}
	defer dir.Close()
	return SyncFilesystem(int(dir.Fd()))
}
