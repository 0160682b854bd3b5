package kit

import (
	"bytes"
	"io/fs"
	"path/filepath"

	"github.com/settle-cm/settle/providers/journal"
)

// LocateStateBackup returns this run's backup directory inside the state. It differs from BackupDir if the state
// travels.
func (e *Env) LocateStateBackup() string {
	if e.BackupDir == "" || e.StateDir == "" {
		return e.BackupDir
	}
	return journal.BackupDir(e.StateDir, filepath.Base(e.BackupDir))
}

// ForDeclaredBackup returns the Env that backs up path for a resource with `backup: true`. Such a copy belongs in the
// state, which may be on a volume that outlives the private directory. A file with a secret is the exception:
// heldSecret reports that the caller knows of a secret, which may have been rotated since.
func (e *Env) ForDeclaredBackup(path string, heldSecret bool) *Env {
	inState := *e
	inState.BackupDir = e.LocateStateBackup()
	if inState.BackupDir == e.BackupDir || heldSecret || e.containsSecret(path) {
		return e
	}
	return &inState
}

// IsKeptFromState reports whether the state travels, and text contains a declared secret or a token.
func (e *Env) IsKeptFromState(text string) bool { return e.RedactState.Redact(text) != text }

// containsSecret reports whether a file at or below path has a secret in its path or content.
func (e *Env) containsSecret(path string) (found bool) {
	if e.RedactState == nil {
		return false
	}
	_ = filepath.WalkDir(path, func(name string, entry fs.DirEntry, err error) error { // the backup reports errors
		isFile := err == nil && entry.Type().IsRegular()
		if found = e.IsKeptFromState(name) || isFile && e.fileContainsSecret(name); found {
			return fs.SkipAll
		}
		return nil
	})
	return found
}

func (e *Env) fileContainsSecret(path string) bool {
	file, err := e.Disk.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	redact := e.RedactState()
	var pending []byte // the bytes that redact has not returned yet
	for chunk := make([]byte, 64<<10); err == nil; {
		var n int
		n, err = file.Read(chunk)
		pending = append(pending, chunk[:n]...)
		var isSame bool
		if pending, isSame = bytes.CutPrefix(pending, redact(chunk[:n], err != nil)); !isSame {
			return true
		}
	}
	return len(pending) > 0
}
