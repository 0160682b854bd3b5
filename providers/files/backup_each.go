//go:build linux || darwin

package files

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// maxSynced is about the number of files at which one sync of the file system becomes faster than a sync of each file.
const maxSynced = 16

// BackUpEach is like Backup for many entries, but copies a directory without its contents. It skips an entry that is
// gone. It copies nothing if the copies would cut into the Reserve.
func BackUpEach(paths []string, dir string) error {
	if err := admitCopies(paths, dir); err != nil {
		return err
	}
	return BackUpAll(paths, dir)
}

// BackUpAll is like BackUpEach, but ignores the Reserve, for files that are deleted afterwards. It syncs each copy if one
// sync of the file system may be less durable.
func BackUpAll(paths []string, dir string) error {
	syncsEach := len(paths) <= maxSynced || !hasReliableSyncfs(findExisting(dir))
	creatingDirs.Lock()
	defer creatingDirs.Unlock()
	b := &backupBatch{dir: dir, unsynced: unsyncedDirs{}, syncsEach: syncsEach}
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

// minMeasured is the size from which copies are compared with the free space.
const minMeasured = 1 << 20

// admitCopies returns an error if the entries would cut into the Reserve of the backup dir, which need not exist.
func admitCopies(paths []string, dir string) error {
	const blockSize = 512
	var size int64
	for _, path := range paths {
		var st unix.Stat_t
		if unix.Lstat(path, &st) == nil {
			size += min(st.Size, st.Blocks*blockSize) // the copy of a sparse file is sparse
		}
	}
	if size < minMeasured {
		return nil
	}
	if err := NewReserve(findExisting(dir)).Admit(size); err != nil {
		return fmt.Errorf("back up %s to %s: %w", model.ListPaths(paths), dir, err)
	}
	return nil
}

// findExisting returns dir, or its nearest parent that exists.
func findExisting(dir string) string {
	for !Exists(dir) && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
	}
	return dir
}

// backupBatch is one call of BackUpAll.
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
