// Package aside puts back the outputs that a killed run of settle 0.10 or 0.11 has left in a hidden directory of the checkout.
// Those releases moved outputs there to start a command a second time. Package exec calls [Recover] before a command starts.
//
// The directory itself records what was moved: each file has its relative path and a suffix. If the command has deleted the
// directory, Recover uses the copies in the state directory.
package aside

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/migrate"
)

// suffix keeps a moved file out of searches by extension.
const suffix = "~"

// Command identifies a command whose outputs may have been moved. The paths are absolute.
type Command struct {
	ID         string
	Dir        string // its working directory
	ProjectDir string // the manifest's directory
	BackupDir  string // the backup of this run, or "" without a state directory
}

// Recover puts back the outputs of c. If files were in their place, it returns a note for the report. The note advises no
// restore, which would add a file to the outputs.
func Recover(c Command) (note string, err error) {
	d := hiddenDir{top: c.Dir, name: fmt.Sprintf("%s%.4x", migrate.AsidePrefix, sha256.Sum256([]byte(c.ID))), backupDir: c.BackupDir}
	if disk.IsWithin(c.Dir, c.ProjectDir) {
		d.top = c.ProjectDir
	}
	saved, err := d.restore()
	if saved == nil {
		return "", err
	}
	verb := "settle has put back "
	if err != nil {
		verb = "settle has tried to put back "
	}
	return verb + "the outputs that a killed run had moved aside; what was in their place is in the backup, as " +
		model.ListPaths(saved), err
}

// hiddenDir is the directory for one command. It exists only while files are aside. All paths of its methods are absolute.
type hiddenDir struct {
	top       string // its parent; no file outside is moved, also not through a symlink
	name      string
	backupDir string
}

func (d hiddenDir) path() string { return filepath.Join(d.top, d.name) }

// locate returns the names of a file and of its place in d, both relative to d.top.
func (d hiddenDir) locate(path string) (name, moved string) {
	name, _ = filepath.Rel(d.top, path) // both are absolute
	return name, filepath.Join(d.name, name+suffix)
}

// withRoot calls do with d.top.
func (d hiddenDir) withRoot(do func(*os.Root) error) error {
	root, err := os.OpenRoot(d.top)
	if err != nil {
		return err
	}
	defer root.Close()
	return do(root)
}

// copyToBackup copies a file to the run's backup as NAME.interrupted, and returns the path of the copy. If the backup has that
// name already, it adds a suffix, because files.BackupAs would keep only the older copy.
func (d hiddenDir) copyToBackup(path string) (string, error) {
	if d.backupDir == "" {
		return "", fmt.Errorf("back up %s: the run has no state directory", path)
	}
	as := path + ".interrupted"
	for exists(filepath.Join(d.backupDir, as)) {
		as += suffix
	}
	return filepath.Join(d.backupDir, as), files.BackupAs(path, as, d.backupDir)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// putBack moves the files back, and removes d. saved is as for restore.
func (d hiddenDir) putBack() (saved []string, err error) {
	paths, err := d.list()
	if err == nil {
		err = d.withRoot(func(root *os.Root) error {
			var errs []error
			for _, path := range paths {
				if exists(path) {
					as, err := d.copyToBackup(path)
					if err != nil {
						errs = append(errs, err)
						continue
					}
					saved = append(saved, as)
				}
				name, moved := d.locate(path)
				errs = append(errs, root.MkdirAll(filepath.Dir(name), 0o777), root.Rename(moved, name))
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

// list returns the original paths of the files in d.
func (d hiddenDir) list() (paths []string, err error) {
	err = filepath.WalkDir(d.path(), func(at string, entry fs.DirEntry, err error) error {
		if name, isMoved := strings.CutSuffix(at, suffix); err == nil && isMoved && !entry.IsDir() {
			paths = append(paths, d.top+strings.TrimPrefix(name, d.path()))
		}
		return err
	})
	return paths, err
}

// restore puts back the files that a killed run has left in d, or in its backup of copies. A file that has taken the place of
// a moved file may be half written, or edited since. So it goes to the backup, and saved has the path of its copy.
func (d hiddenDir) restore() (saved []string, err error) {
	if exists(d.path()) && !d.isOwn() {
		return nil, nil
	}
	copies := d.listCopiesDirs()
	for _, dir := range copies {
		if err := d.refillFrom(dir); err != nil {
			return nil, err
		}
	}
	if exists(d.path()) {
		saved, err = d.putBack()
	}
	for i := 0; err == nil && i < len(copies); i++ {
		err = os.RemoveAll(copies[i])
	}
	return saved, err
}

// isOwn reports whether this user has created d. In a shared directory such as /tmp, another user could plant files in it.
func (d hiddenDir) isOwn() bool {
	info, err := files.Look(d.path())
	return err == nil && info.Kind == disk.Directory && int64(info.UID) == int64(os.Geteuid())
}
