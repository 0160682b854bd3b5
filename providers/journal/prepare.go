package journal

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/settle-cm/settle/model/shelltext"
	"github.com/settle-cm/settle/providers/replace"
)

// prepare creates missing state directories and checks, before anything runs, that
// the state can be written.
func (s Store) prepare() error {
	if err := s.prepareDir(); err != nil {
		return err
	}
	dir := s.Path()
	if err := makeDir(dir); err != nil {
		return s.explain("make state directory", dir, err)
	}
	if err := s.checkTrust(dir, false); err != nil {
		return err
	}
	if err := os.Chmod(dir, 0o700); err != nil { // it may be readable by others so far
		return s.explain("use state directory", dir, err)
	}
	if err := checkWritable(dir); err != nil {
		return s.explain("write to state directory", dir, err)
	}
	if err := s.checkEntries(false); err != nil {
		return err
	}
	return s.checkContents()
}

// checkContents makes sure that the files in the identity's directory can be
// written. Finding out at the first record is too late: resources would have run
// that the journal does not know.
func (s Store) checkContents() error {
	path := s.Locate(journalFile)
	file, err := openRegular(path, os.O_WRONLY)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return s.explain("save state", path, err)
	default:
		_ = file.Close() // nothing was written
	}
	runs := s.Locate(runsDir)
	if _, err := os.Lstat(runs); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := checkWritable(runs); err != nil {
		return s.explain("save reports", runs, err)
	}
	return nil
}

func (s Store) prepareDir() error {
	err := makeParents(s.Dir)
	if err == nil {
		err = makeStateDir(s.Dir)
	}
	if err != nil {
		return s.explain("make state directory", s.Dir, err)
	}
	if err := s.checkTrust(s.Dir, true); err != nil {
		return err
	}
	return s.checkEntries(true)
}

// FindUntrusted returns why Lock would not trust the state, or nil. It changes nothing.
func (s Store) FindUntrusted() error {
	err := cmp.Or(s.checkTrust(s.Dir, true), s.checkEntries(true), s.checkTrust(s.Path(), false), s.checkEntries(false))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// checkEntries refuses the shared entries, or those of the identity, that another user may have written.
// A file that is missing or not regular is left to openRegular.
func (s Store) checkEntries(shared bool) error {
	for e, r := range layout {
		if r.isShared() != shared {
			continue
		}
		path := s.Locate(Entry(e))
		info, err := os.Lstat(path)
		switch {
		case err != nil:
			continue
		case r.isDir:
			err = s.checkTrust(path, false)
		case info.Mode().IsRegular():
			err = s.checkOwn(path, info)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// makeParents makes the missing directories above one of ours, and syncs them:
// after a power loss a state whose parent is gone is gone too. Others share them,
// for example ~/.local.
func makeParents(dir string) error {
	parent := filepath.Dir(dir)
	if _, err := os.Stat(parent); err == nil || parent == dir {
		return nil
	}
	if err := makeParents(parent); err != nil {
		return err
	}
	if err := os.Mkdir(parent, 0o755); err != nil {
		if errors.Is(err, fs.ErrExist) {
			return nil
		}
		return err
	}
	return replace.SyncDir(filepath.Dir(parent))
}

// checkTrust refuses a directory through which another user could make settle
// change files of others, or forget owed refreshes: a link, a directory of another
// user, or one that others may write. The state directory itself may be a link of
// ours. Its parents are not judged.
func (s Store) checkTrust(dir string, link bool) error {
	info, err := os.Lstat(dir)
	if err == nil && link && info.Mode()&fs.ModeSymlink != 0 {
		if uid, ok := ownerOf(info); !ok || uid == os.Geteuid() {
			info, err = os.Stat(dir)
		}
	}
	if err != nil {
		return s.explain("use state directory", dir, err)
	}
	switch {
	case info.Mode()&fs.ModeSymlink != 0:
		return &Error{Message: fmt.Sprintf("cannot use state directory: %s is a symbolic link; remove it, or name another directory with --state-dir", dir)}
	case !info.IsDir():
		return s.explain("use state directory", dir, syscall.ENOTDIR)
	}
	return s.checkOwn(dir, info)
}

// checkOwn refuses a file or directory of another user, or one that others may write.
func (s Store) checkOwn(path string, info fs.FileInfo) error {
	switch uid, known := ownerOf(info); {
	case known && uid != os.Geteuid():
		return &Error{Message: fmt.Sprintf("cannot use state directory: %s is owned by %s, and this is %s; if the state is yours, as from a CI cache, change the owner of the whole directory (chown -R); otherwise name another directory with --state-dir",
			path, userName(uid), userName(os.Geteuid()))}
	case known && (info.Mode()&0o002 != 0 || info.Mode()&0o020 != 0 && !hasPrivateGroup(path, info)):
		return &Error{Message: fmt.Sprintf("cannot use state directory: others may write to %s; look at what is in it, then run %s%s", path, s.suggestChmod(path), adviceStateDir)}
	}
	return nil
}

// suggestChmod returns the command that takes the write permission for path from others. A CI cache or Kubernetes' fsGroup
// changes every file, so the command is recursive, unless the state directory also has files that are not settle's.
func (s Store) suggestChmod(path string) string {
	entries, _ := os.ReadDir(s.Dir) // the advice for an unreadable directory is not recursive
	isForeign := func(e fs.DirEntry) bool {
		has := func(entry Entry) bool {
			_, err := os.Lstat(locateIn(s.Dir, e.Name(), entry))
			return err == nil
		}
		isShared := IsOwn(e.Name()) || e.Name() == ".gitignore" || e.Name() == "lost+found"
		return !isShared && !slices.ContainsFunc([]Entry{holderFile, journalFile, pauseOfOne, refusedDir}, has)
	}
	if len(entries) == 0 || slices.ContainsFunc(entries, isForeign) {
		return "chmod go-w " + shelltext.Quote(path)
	}
	return "chmod -R go-w " + shelltext.Quote(s.Dir)
}

// makeDir creates one directory with mode 0700 whatever the umask, and syncs its
// parent so that it survives a power loss.
func makeDir(dir string) error {
	err := os.Mkdir(dir, 0o700)
	if errors.Is(err, fs.ErrExist) {
		info, statErr := os.Stat(dir)
		switch {
		case statErr != nil:
			return statErr
		case !info.IsDir():
			return syscall.ENOTDIR
		}
		return nil
	}
	if err == nil {
		err = os.Chmod(dir, 0o700)
	}
	if err == nil {
		err = replace.SyncDir(filepath.Dir(dir))
	}
	return err
}

// syncNames makes a new file survive a power loss, with every directory on the way to it:
// a run that was killed may have made one of them and not have synced its name.
func syncNames(path string) error {
	for dir := filepath.Dir(path); ; dir = filepath.Dir(dir) {
		err := replace.SyncDir(dir)
		if err != nil && !errors.Is(err, fs.ErrPermission) && !errors.Is(err, syscall.EROFS) {
			return err
		}
		if dir == filepath.Dir(dir) {
			return nil
		}
	}
}

// openFile opens one of our files, creates it if needed, and sets its mode to 0600.
func openFile(path string, flags int) (*os.File, error) {
	file, err := openRegular(path, flags|os.O_CREATE)
	if err != nil {
		return nil, err
	}
	info, err := file.Stat()
	if err == nil && info.Mode().Perm() != 0o600 {
		err = file.Chmod(0o600)
	}
	if err != nil {
		_ = file.Close() // nothing was written
		return nil, err
	}
	return file, nil
}

// openRegular opens one of our files and refuses anything but a regular file.
func openRegular(path string, flags int) (*os.File, error) {
	file, err := os.OpenFile(path, flags|openNoFollow|openNonBlocking, 0o600)
	if errors.Is(err, syscall.ENXIO) {
		return nil, errSpecial // a pipe without a reader, or a socket
	}
	if err != nil {
		return nil, err
	}
	info, err := file.Stat()
	if err == nil && info.IsDir() {
		err = syscall.EISDIR
	}
	if err == nil && !info.Mode().IsRegular() {
		err = errSpecial
	}
	if err != nil {
		_ = file.Close() // nothing was written
		return nil, err
	}
	return file, nil
}

var errSpecial = errors.New("it is not a regular file")

// readFile returns the content of one of our files.
func readFile(path string) ([]byte, error) {
	file, err := openRegular(path, os.O_RDONLY)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // nothing was written
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	text := bytes.NewBuffer(make([]byte, 0, info.Size()+bytes.MinRead)) // one read takes it all
	_, err = text.ReadFrom(file)
	return text.Bytes(), err
}

// newSuffix ends the name of the file that will replace one of ours.
const newSuffix = ".new"

// replaceFile replaces one of our files in one step. The next attempt reuses the file that
// a killed one left.
func replaceFile(path string, text []byte) error {
	temp, err := openFile(path+newSuffix, os.O_WRONLY|os.O_TRUNC)
	if err != nil {
		return err
	}
	_, err = temp.Write(text)
	return replace.Finish(temp, path, err)
}
