// Package aside moves a command's outputs into a hidden directory of the checkout, and back. Package exec calls it around
// the second start of a command; start reading at [Dir.Move].
//
// The directory itself records what was moved: each file has its relative path and a suffix. So [Dir.Recover] needs no
// state after a kill.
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

// Move moves all files aside, or none. It fails for a file that is in .git, outside the parent of d, or on another file system.
func (d Dir) Move(paths []string) error {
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
		for i := 0; err == nil && i < len(paths); i++ {
			name, moved := d.locate(paths[i])
			err = rename(root, name, moved, 0o700)
		}
		if err != nil {
			return errors.Join(err, d.PutBack())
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

// Delete deletes the moved copy of a file.
func (d Dir) Delete(path string) error {
	_, moved := d.locate(path)
	return d.withRoot(func(root *os.Root) error { return root.RemoveAll(moved) })
}

// BackUp moves the copy of a file to the backup, under the file's own path.
func (d Dir) BackUp(path string) error {
	_, moved := d.locate(path)
	if _, err := d.copyToBackup(filepath.Join(d.top, moved), path); err != nil {
		return err
	}
	return d.Delete(path)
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

// PutBack moves the remaining files back, over whatever the command has written, and removes d.
func (d Dir) PutBack() error {
	paths, err := d.list()
	if err == nil {
		err = d.withRoot(func(root *os.Root) error {
			var errs []error
			for _, path := range paths {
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
		return fmt.Errorf("put back the outputs in %s: %w; move them back, and delete that directory", d.path(), err)
	}
	return nil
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

// Recover puts back the files that a killed run has left in d. A file that has taken the place of a moved file may be half
// written, or edited since. So it goes to the backup, and saved has its path there.
func (d Dir) Recover() (recovered, saved []string, err error) {
	if !exists(d.path()) || !d.isOwn() {
		return nil, nil, nil
	}
	paths, _ := d.list() // PutBack reports the error
	for _, path := range paths {
		if !exists(path) {
			continue
		}
		as, err := d.copyToBackup(path, path+".interrupted")
		if err != nil {
			return nil, saved, err
		}
		saved = append(saved, as)
	}
	return paths, saved, d.PutBack()
}

// isOwn reports whether this user has created d. In a shared directory such as /tmp, another user could plant files in it.
func (d Dir) isOwn() bool {
	info, err := files.Look(d.path())
	return err == nil && info.Kind == disk.Directory && int64(info.UID) == int64(os.Geteuid())
}
