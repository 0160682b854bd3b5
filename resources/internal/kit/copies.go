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
	"github.com/settle-cm/settle/providers/journal"
)

// keepLarge saves a large file in the undo directory dir, and sets the copy's name and digest in was. It uses a hard link
// only if the file is about to be removed, because `write: in_place` would otherwise modify the copy too.
func keepLarge(s model.UndoTarget, from io.Reader, dir string, was *entry) (err error) {
	to := files.NameCopy(dir, s.Name)
	was.Copy = filepath.Base(to)
	_ = os.Remove(to) // a killed run may have left an unused copy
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

// digestLink returns the digest of the file at path, and syncs the file to disk.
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
	digest, err := files.CopyIfCached(to, from)
	if digest == "" && err == nil {
		digest, err = Digest(io.TeeReader(from, to))
	}
	unsynced := to.Sync()
	return digest, errors.Join(err, unsynced, to.Close())
}

// MarkRemoved marks the paths in r as only being removed, so that their snapshots can use hard links. r may be nil.
func MarkRemoved(r *model.Reversal) {
	if r == nil {
		return
	}
	for i := range r.Targets {
		if s := &r.Targets[i]; s.Detail == "" {
			s.Detail = Removed
		}
	}
}

// MoveToBackup removes a large file by renaming it into the backup directory, which needs no free space. If done is false,
// the caller must back up and remove the file itself.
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

// countRecordLinks returns how many unfinished undo records have a hard link to the file at path.
func (e *Env) countRecordLinks(path string) (count int) {
	for dir, records := range map[string]string{e.StateDir: "*/undo/*.open", journal.LocatePrivateUndo(""): "*"} {
		copies, _ := fs.Glob(os.DirFS(dir), files.NameCopy(records, PathSubject(path).Name)) // the pattern is valid
		for _, name := range copies {
			if files.AreLinked(filepath.Join(dir, name), path) {
				count++
			}
		}
	}
	return count
}

// linkBack restores a removed file from its saved hard link, which needs no free space, and reports whether it did. If
// a backup has the file too, the file leaves that backup, because a later write would otherwise modify the backup.
func (r *pathReturn) linkBack(want rights) (done bool, err error) {
	from := filepath.Join(r.Dir, r.was.Copy)
	kept, _ := r.env.Disk.Look(from) // on error, the caller falls back to copying, which reports it
	inBackup, names := r.env.findBackupLink(r.Name, from), 1
	if inBackup != "" {
		names++
	}
	if kept.Names != names || readRights(kept) != want {
		return false, nil
	}
	if err := r.writeContent(io.Discard); err != nil {
		return false, err
	}
	if done, err = files.LinkBack(from, r.Name); !done || err != nil || inBackup == "" {
		return done, err
	}
	return true, errors.Join(os.Remove(inBackup), syncDirectory(filepath.Dir(inBackup)))
}

// findBackupLink returns the copy of path in the backup of any run that is a hard link to the file at link, or "".
func (e *Env) findBackupLink(path, link string) string {
	if e.BackupDir == "" {
		return ""
	}
	for _, parent := range []string{filepath.Dir(e.LocateStateBackup()), journal.ChooseBackupDir(e.StateDir, "", true)} {
		runs, _ := os.ReadDir(parent) // without backups, there is no link
		for _, run := range runs {
			if saved := filepath.Join(parent, run.Name(), path); files.AreLinked(saved, link) {
				return saved
			}
		}
	}
	return ""
}
