package kit

import (
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/files"
)

// BackUpForeign backs up entries that settle has not written, before a change destroys them. The contents of a
// directory must be listed too, after the directory. If isRemoval is set, large files are moved, which needs no free
// space.
func (e *Env) BackUpForeign(paths []string, isRemoval bool, effect *model.Effect) error {
	var copied, large []string
	for _, path := range paths {
		switch have, _ := e.Disk.Look(path); { // copying reports the error
		case isRemoval && have.Kind == disk.Regular && have.Size > maxInState:
			large = append(large, path)
		default:
			copied = append(copied, path)
		}
	}
	err := e.copyEach(copied, effect) // first, so that nothing has moved if the disk is full
	copied = nil
	for i := 0; err == nil && i < len(large); i++ {
		var isMoved bool
		if isMoved, err = e.MoveToBackup(large[i], effect); !isMoved {
			copied = append(copied, large[i])
		}
	}
	if err == nil {
		err = e.copyEach(copied, effect)
	}
	if err != nil {
		return fmt.Errorf("%w; backup: false goes on without a copy", err)
	}
	return nil
}

func (e *Env) copyEach(paths []string, effect *model.Effect) error {
	if len(paths) == 0 {
		return nil
	}
	if err := files.BackUpEach(paths, e.BackupDir); err != nil {
		return err
	}
	effect.Output += "kept as " + filepath.Join(e.BackupDir, paths[0])
	if len(paths) > 1 {
		effect.Output += fmt.Sprintf(", and %d more", len(paths)-1)
	}
	effect.Output += "\n"
	return nil
}

// FormatStamp returns the text that is hashed to detect a change of a file without reading the file: its name, size and
// modification time. States store such hashes, so the format must not change.
func FormatStamp(name string, info fs.FileInfo) string {
	return fmt.Sprintf("%s\x00%d\x00%d", name, info.Size(), info.ModTime().UnixNano())
}
