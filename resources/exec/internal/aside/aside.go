// Package aside moves a command's outputs into a hidden directory of the checkout, and back. Package exec calls it around
// the second start of a command; start reading at [Dir.Move].
//
// The directory itself records what was moved: each file has its relative path and a suffix. So [Dir.Recover] needs no
// state after a kill. If the command has deleted the directory, Recover uses the copies in the state directory.
package aside

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/inputs"
)

// suffix keeps a moved file out of searches by extension.
const suffix = "~"

// Dir is the directory for one command. It exists only while files are aside. All paths of its methods are absolute.
type Dir struct {
	top       string // its parent; no file outside is moved, also not through a symlink
	name      string
	backupDir string
}

// New returns the directory in top for the command with this id. backupDir is the backup of the run.
func New(top, id, backupDir string) Dir {
	return Dir{top: top, name: fmt.Sprintf("%s%.4x", inputs.AsidePrefix, sha256.Sum256([]byte(id))), backupDir: backupDir}
}

func (d Dir) path() string { return filepath.Join(d.top, d.name) }

// locate returns the names of a file and of its place in d, both relative to d.top.
func (d Dir) locate(path string) (name, moved string) {
	name, _ = filepath.Rel(d.top, path) // both are absolute
	return name, filepath.Join(d.name, name+suffix)
}

// withRoot calls do with d.top.
func (d Dir) withRoot(do func(*os.Root) error) error {
	root, err := os.OpenRoot(d.top)
	if err != nil {
		return err
	}
	defer root.Close()
	return do(root)
}

// Move copies all files to the state directory and moves them aside, or leaves all in place. It fails for a file that is in
// .git, outside the parent of d, or on another file system.
func (d Dir) Move(paths []string) error {
	if d.backupDir == "" {
		return errors.New("move the outputs aside: the run has no state directory")
	}
	for _, path := range paths {
		if name, _ := d.locate(path); !filepath.IsLocal(name) || slices.Contains(strings.Split(name, "/"), ".git") {
			return fmt.Errorf("move %s aside: it is not a file of the project", path)
		}
	}
	return d.withRoot(func(root *os.Root) error {
		if err := root.Mkdir(d.name, 0o700); err != nil {
			return err
		}
		// An untracked file would make go build mark its program as modified.
		err := root.WriteFile(d.name+"/.gitignore", []byte("*\n"), 0o600)
		if err == nil { // before the move, because a parallel command may delete d at any time
			err = d.copyAll(paths)
		}
		for i := 0; err == nil && i < len(paths); i++ {
			name, moved := d.locate(paths[i])
			err = rename(root, name, moved, 0o700)
		}
		if err != nil {
			_, stuck := d.PutBack(nil)
			_ = d.DropCopies() // each file is in its place or aside, so a remaining copy is harmless
			return errors.Join(err, stuck)
		}
		return nil
	})
}

// rename moves a file, and creates the missing directories above its new name.
func rename(root *os.Root, from, to string, dirMode fs.FileMode) error {
	if err := root.MkdirAll(filepath.Dir(to), dirMode); err != nil {
		return err
	}
	return root.Rename(from, to)
}

// Delete deletes a moved file.
func (d Dir) Delete(path string) error {
	_, moved := d.locate(path)
	return d.withRoot(func(root *os.Root) error { return root.RemoveAll(moved) })
}

// BackUp moves a moved file to the run's backup, and returns its path there.
func (d Dir) BackUp(path string) (string, error) {
	_, moved := d.locate(path)
	_ = os.Remove(filepath.Join(d.copiesDir(), path)) // only to make room; the command has ended, so the moved file is safe
	as, err := d.copyToBackup(filepath.Join(d.top, moved), path)
	if err != nil {
		return "", err
	}
	return as, d.Delete(path)
}

// copyToBackup copies the file at current to the backup as path. If the backup has that path already, it adds a suffix,
// because files.BackupAs would keep only the older copy. It returns the path in the backup.
func (d Dir) copyToBackup(current, path string) (string, error) {
	if d.backupDir == "" {
		return "", fmt.Errorf("back up %s: the run has no state directory", path)
	}
	for exists(filepath.Join(d.backupDir, path)) {
		path += suffix
	}
	return path, files.BackupAs(current, path, d.backupDir)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// PutBack moves the remaining files back, and removes d. A file that has taken the place of a moved file may be a newer
// edit. So it goes to the run's backup first, unless it is in expendable. saved has the paths in the backup.
func (d Dir) PutBack(expendable []string) (saved []string, err error) {
	return d.putBack(".newer", expendable)
}

// putBack is PutBack. ending is added to the name of each file that goes to the backup.
func (d Dir) putBack(ending string, expendable []string) (saved []string, err error) {
	paths, err := d.list()
	if err == nil {
		err = d.withRoot(func(root *os.Root) error {
			var errs []error
			for _, path := range paths {
				if exists(path) && !slices.Contains(expendable, path) {
					as, err := d.copyToBackup(path, path+ending)
					if err != nil {
						errs = append(errs, err)
						continue
					}
					saved = append(saved, as)
				}
				name, moved := d.locate(path)
				errs = append(errs, rename(root, moved, name, 0o777))
			}
			if err := errors.Join(errs...); err != nil {
				return err
			}
			return root.RemoveAll(d.name)
		})
	}
	if err != nil {
		return saved, fmt.Errorf("put back the outputs in %s: %w; move them back, and delete that directory", d.path(), err)
	}
	return saved, nil
}

// list returns the original paths of the files in d. The command may have deleted d.
func (d Dir) list() (paths []string, err error) {
	if !exists(d.path()) {
		return nil, nil
	}
	err = filepath.WalkDir(d.path(), func(at string, entry fs.DirEntry, err error) error {
		if name, isMoved := strings.CutSuffix(at, suffix); err == nil && isMoved && !entry.IsDir() {
			paths = append(paths, d.top+strings.TrimPrefix(name, d.path()))
		}
		return err
	})
	return paths, err
}

// Recover puts back the files that a killed run has left in d, or in its backup of copies. A file that has taken the place of
// a moved file may be half written, or edited since. So it goes to the backup, and saved has its path there.
func (d Dir) Recover() (recovered, saved []string, err error) {
	if exists(d.path()) && !d.isOwn() {
		return nil, nil, nil
	}
	copies := d.listCopiesDirs()
	for _, dir := range copies {
		if err := d.refillFrom(dir, nil); err != nil {
			return nil, nil, err
		}
	}
	if exists(d.path()) {
		recovered, _ = d.list() // putBack reports the error
		saved, err = d.putBack(".interrupted", nil)
	}
	for i := 0; err == nil && i < len(copies); i++ {
		err = os.RemoveAll(copies[i])
	}
	return recovered, saved, err
}

// isOwn reports whether this user has created d. In a shared directory such as /tmp, another user could plant files in it.
func (d Dir) isOwn() bool {
	info, err := files.Look(d.path())
	return err == nil && info.Kind == disk.Directory && int64(info.UID) == int64(os.Geteuid())
}
