package files

import (
	"cmp"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model/disk"
)

const (
	maxBatchEntries = 128     // files and directories; each keeps a descriptor open
	maxBatchBytes   = 4 << 20 // the previous and the new files of a batch take space at the same time
)

// Batch is like Put for many regular files, but needs fewer syncs. It writes the files under their temporary names,
// syncs them together, renames them, and syncs each directory once. As with Put, no file gets its name before its
// content is on the disk. The zero Batch is empty. The caller has to call Flush, also after an error.
type Batch struct {
	dirs    map[string]*parent // open directories of the pending files
	pending []pendingFile
	size    int64
}

// pendingFile is a complete file that still has its temporary name.
type pendingFile struct {
	dir  *parent
	base string
	made *newEntry
	file disk.NewFile
}

// CanBatch reports whether a Batch accepts n.
func CanBatch(path string, n *disk.NewFile) bool {
	switch {
	case n.Kind != disk.Regular, n.InPlace, n.Ready != nil, n.Was == nil:
		return false
	case strings.HasSuffix(path, temporarySuffix): // it may be the temporary name of a later file
		return false
	}
	// Replacing a hard link changes the ctime of the other links, which would look like another program's change.
	return n.Was.Kind == disk.Missing || n.Was.Kind == disk.Regular && n.Was.Names == 1
}

// Put adds a file that CanBatch accepts. If the directory is missing or its file system does not support batches, Put
// writes the file at once. The results are as for the function Put. The caller has to call Flush if IsFull is true.
func (b *Batch) Put(path string, n disk.NewFile) (done bool, lost []string, err error) {
	dir := b.openDirectory(path)
	if dir == nil {
		return Put(path, n)
	}
	f := pendingFile{dir: dir, base: filepath.Base(path), file: n}
	if lost, err = f.write(); err != nil {
		return false, nil, err
	}
	b.pending = append(b.pending, f)
	b.size += f.made.size
	return false, lost, nil
}

// openDirectory returns the directory of path, or nil if the file has to be written alone.
func (b *Batch) openDirectory(path string) *parent {
	if dir := b.dirs[filepath.Dir(path)]; dir != nil {
		return dir
	}
	dir, _, err := openParent(path)
	if err != nil {
		return nil // the function Put creates the directory, or reports the error
	}
	if !readFileSystemType(dir.fd).hasReliableSyncfs() {
		dir.close()
		return nil
	}
	if b.dirs == nil {
		b.dirs = map[string]*parent{}
	}
	b.dirs[dir.path] = dir
	return dir
}

// IsFull reports whether the batch has reached a limit.
func (b *Batch) IsFull() bool {
	if len(b.pending)+len(b.dirs) >= maxBatchEntries || b.size >= maxBatchBytes {
		return true
	}
	if len(b.pending) == 0 {
		return false
	}
	// The kernel assigns the lowest free descriptor, so newestFD also counts the descriptors of parallel batches.
	newestFD := b.pending[len(b.pending)-1].made.hold
	var limit unix.Rlimit
	return unix.Getrlimit(unix.RLIMIT_NOFILE, &limit) != nil || uint64(newestFD) >= limit.Cur/2
}

// Flush moves the pending files to their paths, and empties the batch. After an error, it discards the remaining
// files. done reports whether any path was replaced, also when err is set.
func (b *Batch) Flush() (done bool, err error) {
	err = b.syncContents()
	for i := range b.pending {
		f, isMoved := &b.pending[i], false
		if err == nil {
			isMoved, err = f.move()
		}
		if isMoved {
			f.made.close()
			done = true
		} else {
			f.discard()
		}
	}
	for _, dir := range b.dirs {
		err = cmp.Or(err, fail("sync directory", dir.path, dir.sync()))
		dir.close()
	}
	clear(b.dirs)
	b.pending, b.size = b.pending[:0], 0
	return done, err
}

// syncContents syncs the pending files. A few files are synced one by one, because syncfs also waits for the writes of
// other programs.
func (b *Batch) syncContents() error {
	isSynced := map[uint64]bool{} // by device
	for i := range b.pending {
		f := &b.pending[i]
		var err error
		switch device := uint64(f.made.stat.Dev); { //nolint:unconvert // Dev has 32 bits on some architectures
		case len(b.pending) < maxSynced:
			err = unix.Fsync(f.made.hold)
		case !isSynced[device]:
			isSynced[device], err = true, SyncFilesystem(f.made.hold)
		}
		if err == nil { // before Linux 5.8, syncfs does not report a failed write
			err = unix.SyncFileRange(f.made.hold, 0, 0, unix.SYNC_FILE_RANGE_WAIT_AFTER)
		}
		if err != nil {
			return f.dir.describe("write", f.base, err)
		}
	}
	return nil
}

// write creates the file under its temporary name, and does not sync it.
func (f *pendingFile) write() (lost []string, err error) {
	label, err := f.dir.chooseLabel(f.base, &f.file)
	if err != nil {
		return nil, fail("write", f.dir.join(f.base), err)
	}
	if f.made, err = f.dir.make(f.base, &f.file); err != nil {
		return nil, f.dir.describe("write", f.base, err)
	}
	f.made.isBatched = true
	if lost, err = f.dir.finish(f.made, temporary(f.base), f.base, &f.file, label); err != nil {
		f.discard()
		return nil, f.dir.describe("replace", f.base, err)
	}
	return lost, nil
}

func (f *pendingFile) move() (isMoved bool, err error) {
	if _, err := f.dir.move(temporary(f.base), f.base, &f.file); err != nil {
		return false, f.dir.describe("replace", f.base, err)
	}
	if err := f.dir.setAttributes(f.made, f.base, &f.file); err != nil { // see finishName
		return true, f.dir.describe("finish", f.base, err)
	}
	return true, nil
}

func (f *pendingFile) discard() {
	_ = f.dir.removeAll(temporary(f.base)) // the earlier error is the one to report
	f.made.close()
}
