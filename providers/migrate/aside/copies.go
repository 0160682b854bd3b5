package aside

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/files"
)

// A clean step such as `git clean -X` deletes the moved files. So each moved file also has a copy in the state directory. The
// copies of one command are a backup of their own.

// nameCopies returns what follows the id of a run in the name of the backup of copies.
func (d hiddenDir) nameCopies() string {
	return fmt.Sprintf("-aside-%.4x", sha256.Sum256([]byte(d.path())))
}

// listCopiesDirs returns the backups of copies that this command has in any run, newest first.
func (d hiddenDir) listCopiesDirs() (dirs []string) {
	if d.backupDir == "" {
		return nil
	}
	parent, ending := filepath.Dir(d.backupDir), d.nameCopies()
	entries, _ := os.ReadDir(parent) // most states have no backup
	for _, entry := range slices.Backward(entries) {
		if strings.HasSuffix(entry.Name(), ending) {
			dirs = append(dirs, filepath.Join(parent, entry.Name()))
		}
	}
	return dirs
}

// refillFrom creates the moved files that the command has deleted again, from their copies in dir.
func (d hiddenDir) refillFrom(dir string) error {
	copies, err := files.ReadBackup(dir)
	for _, saved := range copies {
		_, moved := d.locate(saved.Path)
		isComplete := saved.Kind != disk.Directory && saved.Attributes != nil // the index gets the attributes after the copy
		isNeeded := !exists(filepath.Join(d.top, moved))
		if err == nil && isComplete && isNeeded {
			err = d.refillOne(filepath.Join(dir, saved.Path), moved, saved)
		}
	}
	if err != nil {
		return fmt.Errorf("get the outputs back from %s: %w", dir, err)
	}
	return nil
}

// refillOne writes the copy at from to moved, with the original mode and modification time.
func (d hiddenDir) refillOne(from, moved string, saved files.Saved) error {
	err := d.withRoot(func(root *os.Root) error { return root.MkdirAll(filepath.Dir(moved), 0o700) })
	if err != nil {
		return err
	}
	to, a := filepath.Join(d.top, moved), saved.Attributes
	if saved.Kind == disk.Link {
		target, err := os.Readlink(from)
		if err != nil {
			return err
		}
		return os.Symlink(target, to)
	}
	source, err := files.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	was := disk.Former{Kind: disk.Regular, Mode: &a.Mode, Label: a.Label}
	was.Content = func(w io.Writer) error { _, err := io.Copy(w, source); return err }
	if files.MayGive(&a.UID, &a.GID) == nil {
		was.UID, was.GID = &a.UID, &a.GID
	}
	if _, _, err := new(files.Disk()).PutBack(to, was, disk.State{}); err != nil {
		return err
	}
	return os.Chtimes(to, a.Modified, a.Modified)
}
