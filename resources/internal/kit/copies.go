package kit

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/files"
)

// keepLarge keeps the content of a subject in a file of a record, and notes that file and its digest.
// Only a file that is removed serves as its own copy: write: in_place would change any other.
func keepLarge(s model.Subject, from io.Reader, dir string, was *entry) (err error) {
	to := files.NameCopy(dir, s.Name)
	was.Copy = filepath.Base(to)
	_ = os.Remove(to) // a killed run may have left it without a description
	if s.Detail == Removed && files.LinkOut(s.Name, to) {
		was.IsOriginal = true
		was.Digest, err = digestLink(to)
	} else {
		was.Digest, err = writeCopy(to, from)
	}
	if err == nil {
		err = syncDirectory(dir)
	}
	if err != nil {
		_ = os.Remove(to) // the disk may be full
		return fmt.Errorf("keep a copy of %s: %w", s.Name, err)
	}
	return nil
}

// digestLink returns the digest of a file when that is on the disk.
func digestLink(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	digest, err := Digest(file)
	return digest, errors.Join(err, file.Sync())
}

func writeCopy(path string, from io.Reader) (string, error) {
	to, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return "", err
	}
	digest, err := Digest(io.TeeReader(from, to))
	unsynced := to.Sync()
	return digest, errors.Join(err, unsynced, to.Close())
}

// MarkRemoved says of the paths of a reversal that its change only removes them. The reversal may be nil.
func MarkRemoved(r *model.Reversal) {
	if r == nil {
		return
	}
	for i := range r.Subjects {
		if s := &r.Subjects[i]; s.Detail == "" {
			s.Detail = Removed
		}
	}
}

// MoveToBackup removes a large file by renaming it into the backup, which needs no free space. It reports whether
// it has done so. If not, the caller backs the entry up and removes it.
func (e *Env) MoveToBackup(path string, effect *model.Effect) (done bool, err error) {
	have, _ := e.Disk.Look(path) // the caller reports the error
	if e.BackupDir == "" || have.Kind != disk.Regular || have.Size <= maxInState {
		return false, nil
	}
	done, err = files.MoveToBackup(path, e.BackupDir, 1+e.countRecordLinks(path))
	if done {
		effect.Began = true
		effect.Output += "kept as " + filepath.Join(e.BackupDir, path) + "\n"
	}
	return done, err
}

// countRecordLinks returns how many open records of undo have a file as its own copy.
func (e *Env) countRecordLinks(path string) (count int) {
	pattern := files.NameCopy("*/undo/*.open", PathSubject(path).Name)
	copies, _ := fs.Glob(os.DirFS(e.StateDir), pattern) // the pattern is valid
	for _, name := range copies {
		if files.AreLinked(filepath.Join(e.StateDir, name), path) {
			count++
		}
	}
	return count
}

// linkBack returns a removed file itself, which needs no free space, and reports whether it has done so.
// A file that a backup has too is copied: a later write would change the backup.
func (r *pathReturn) linkBack(want rights) (done bool, err error) {
	from := filepath.Join(r.Dir, r.was.Copy)
	kept, _ := r.env.Disk.Look(from) // the copy that follows reports the error
	if kept.Names != 1 || readRights(kept) != want {
		return false, nil
	}
	if err := r.writeContent(io.Discard); err != nil {
		return false, err
	}
	return files.LinkBack(from, r.Name)
}
