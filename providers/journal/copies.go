package journal

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// A state "travels" if it may be copied to where other people can read it: into the cache of a CI service, or into an
// archive of the project. Its file content and secrets go to the "private directory", which stays on this machine. All
// states of a user share that directory:
//
//	backup/STATE/RUN/   the files that a run replaced; STATE is a digest of the state's path
//	undo/RUN/           the snapshots of an undo record
//	checks/NAME         a stored health check
//	provision/NAME      a pending key; see Provisions

const (
	privateBackups = "backup"
	privateUndo    = "undo"
	privateChecks  = "checks"
	privateKeys    = "provision"
)

// LocatePrivate returns the path of the private directory, which may not exist.
func LocatePrivate() string {
	const name = "settle-private"
	if dir := os.Getenv("XDG_STATE_HOME"); isUsableHome(dir) {
		return filepath.Join(dir, name)
	}
	home := os.Getenv("HOME")
	if !isUsableHome(home) {
		home = "/"
		if me, err := user.Current(); err == nil {
			home = me.HomeDir
		}
	}
	return filepath.Join("/", home, ".local/state", name)
}

// isUsableHome reports whether dir may contain the private directory. `sudo -E` passes on the variables of another
// user, who could not use a directory that root has created.
func isUsableHome(dir string) bool {
	if !filepath.IsAbs(dir) {
		return false
	}
	info, err := os.Stat(dir)
	if err != nil || os.Geteuid() != 0 {
		return true
	}
	uid, _ := ownerOf(info)
	return uid == 0
}

// IsInProject reports whether the state directory dir would be copied together with a project's directory. A project
// that also contains the private directory, such as a home directory, does not count.
func IsInProject(dir, project string) bool {
	if filepath.Base(dir) == cachedDirName { // the manifest may be in a subdirectory of the checkout
		return true
	}
	return disk.IsWithin(dir, project) && !disk.IsWithin(LocatePrivate(), project)
}

// ChooseBackupDir is like BackupDir, but returns a path in the private directory if the state travels.
func ChooseBackupDir(dir, run string, travels bool) string {
	if dir == "" || !travels {
		return BackupDir(dir, run)
	}
	sum := sha256.Sum256([]byte(dir))
	return filepath.Join(LocatePrivate(), privateBackups, fmt.Sprintf("%x", sum[:4]), run)
}

// ListPrivateBackups returns the backups of a run in the private directory, whichever path its state had.
func ListPrivateBackups(run string) (dirs []string) {
	for _, parent := range listEntries(filepath.Join(LocatePrivate(), privateBackups)) {
		for _, dir := range listEntries(parent) {
			if filepath.Base(dir) == run {
				dirs = append(dirs, dir)
			}
		}
	}
	return dirs
}

// LocatePrivateUndo returns the directory for the private snapshots of the undo record that a run began.
func LocatePrivateUndo(run string) string { return filepath.Join(LocatePrivate(), privateUndo, run) }

// LocatePrivateKeys returns the directory that replaces Provisions for the pending keys of a state that travels.
func LocatePrivateKeys() string { return filepath.Join(LocatePrivate(), privateKeys) }

// CheckPrivate returns an error if another user may have written the private directory. A missing directory is no
// error.
func CheckPrivate() error {
	root := LocatePrivate()
	info, err := os.Stat(root)
	if err != nil {
		return nil //nolint:nilerr // nothing can be read from it, and writing reports the error
	}
	if (Store{Dir: root}).checkOwn(root, info) != nil {
		const cause = "it belongs to another user, or others may write to it"
		return &Error{Message: "cannot use the private directory " + root + ": " + cause}
	}
	return nil
}

// MakePrivate creates dir, which is in the private directory, and its missing parents.
func MakePrivate(dir string) error {
	root := LocatePrivate()
	err := makeParents(root)
	if err == nil {
		err = makeDir(root)
	}
	if err == nil {
		if err := CheckPrivate(); err != nil {
			return err
		}
		err = makeParents(dir)
	}
	if err == nil {
		err = makeDir(dir)
	}
	if err != nil {
		const message = "cannot write the private directory %s: %v; set HOME or XDG_STATE_HOME to a writable directory"
		return &Error{fmt.Sprintf(message, root, model.WithoutPath(err)), err}
	}
	return nil
}

// PrepareBackup creates the parent of a run's backup directory with MakePrivate, if dir is in the private directory.
func PrepareBackup(dir string) error {
	if !disk.IsWithin(dir, LocatePrivate()) {
		return nil
	}
	return MakePrivate(filepath.Dir(dir))
}

// SavePrivateCheck saves the definition of a health check under a name that depends on its content.
func SavePrivateCheck(name string, form []byte) error {
	if ReadPrivateCheck(name) != nil {
		return nil
	}
	dir := filepath.Join(LocatePrivate(), privateChecks)
	if err := MakePrivate(dir); err != nil {
		return err
	}
	return replaceFile(filepath.Join(dir, name), form)
}

// ReadPrivateCheck returns the definition that SavePrivateCheck saved, or nil. Reading it postpones its expiry.
func ReadPrivateCheck(name string) []byte {
	path := filepath.Join(LocatePrivate(), privateChecks, filepath.Base(name))
	form, err := readFile(path)
	if err != nil || CheckPrivate() != nil {
		return nil
	}
	_ = os.Chtimes(path, time.Time{}, time.Now()) // on error, the next apply saves an expired check again
	return form
}

// expirePrivate deletes what is older than backupLife from the private directory. It covers all states, because the
// state of a CI job may never return. A pending key stays until its server is provisioned.
func expirePrivate() error {
	root := LocatePrivate()
	var errs []error
	states := listEntries(filepath.Join(root, privateBackups))
	for _, parent := range append(states, filepath.Join(root, privateUndo)) {
		for _, dir := range listEntries(parent) {
			if isExpired(filepath.Base(dir)) {
				errs = append(errs, os.RemoveAll(dir))
			}
		}
	}
	for _, dir := range states {
		if isUnused(dir) {
			_ = os.Remove(dir) // it removes only an empty directory
		}
	}
	for _, path := range listEntries(filepath.Join(root, privateChecks)) {
		if isUnused(path) {
			errs = append(errs, os.RemoveAll(path))
		}
	}
	if err := errors.Join(errs...); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return &Error{fmt.Sprintf("delete expired copies in %s: %v", root, err), err}
	}
	return nil
}

func isUnused(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && time.Since(info.ModTime()) > backupLife
}

// listEntries returns the paths of the entries of dir, or nil if it cannot be read.
func listEntries(dir string) (paths []string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		paths = append(paths, filepath.Join(dir, entry.Name()))
	}
	return paths
}
