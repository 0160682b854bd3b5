//go:build linux || darwin

package files

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model/disk"
)

// Put creates n and moves it to the path in one step. Done reports whether the
// path was replaced, also when err is set. Lost names the extended attributes of
// the former file that could not be kept.
func Put(path string, n disk.NewFile) (done bool, lost []string, err error) {
	above := disk.NewFile{Kind: disk.Directory, Labelling: disk.Labelling{ByPolicy: n.Labelling.ByPolicy}}
	if n.SameParents {
		above.UID, above.GID = n.UID, n.GID
	}
	if n.SameParents && n.Kind == disk.Directory { // a file's mode, such as 0644, would make a directory unusable
		above.Mode = n.Mode
	}
	p, base, err := openOrMakeParent(path, n.Parents, above)
	if err != nil {
		return false, nil, err
	}
	defer p.close()
	if err := p.replaceable(base, &n); err != nil {
		return false, nil, err
	}
	label, err := p.chooseLabel(base, &n)
	if err != nil {
		return false, nil, fail("write", path, err)
	}
	if base == ".ssh" && n.Kind == disk.Directory && p.unchanged(base, &disk.State{}) == nil {
		return p.makeUnderOwnName(base, &n, label)
	}
	if n.InPlace && p.isRegular(base) {
		done, err := p.writeInPlace(base, &n, label)
		if err != nil {
			err = p.describe("write", base, err)
		}
		return done, nil, err
	}
	temp := temporary(base)
	made, err := p.make(base, &n)
	if err != nil {
		return false, nil, p.describe("write", base, err)
	}
	defer made.close()
	lost, err = p.finish(made, temp, base, &n, label)
	swapped := false
	if err == nil {
		swapped, err = p.move(temp, base, &n)
	}
	if err != nil {
		_ = p.removeAll(temp) // the earlier error is the one to report
		return swapped, nil, p.describe("replace", base, err)
	}
	err = p.finishName(made, base, &n)
	if swapped && err == nil {
		err = fail("remove", p.join(temp), p.removeAll(temp))
	}
	return true, lost, err
}

// makeUnderOwnName creates a directory without a rename. The kernel gives .ssh its SELinux type by
// the name at its creation, also in a home that the file contexts do not know.
func (p *parent) makeUnderOwnName(base string, n *disk.NewFile, label chosenLabel) (done bool, lost []string, err error) {
	made, err := p.createOnce(base, n)
	if errors.Is(err, unix.EEXIST) {
		err = errCreatedMeanwhile
	}
	if err != nil {
		return false, nil, p.describe("write", base, err)
	}
	defer made.close()
	if !p.lock(made, base) {
		return true, nil, p.describe("write", base, disk.ErrChangedMeanwhile)
	}
	lost, err = p.finish(made, base, base, n, label)
	if err != nil {
		return unix.Unlinkat(p.fd, base, unix.AT_REMOVEDIR) != nil, nil, p.describe("write", base, err)
	}
	return true, lost, p.finishName(made, base, n)
}

func (p *parent) isRegular(name string) bool {
	st, err := p.stat(name)
	return err == nil && kind(&st) == disk.Regular
}

// replaceable returns an error when n must not replace the entry that is there.
func (p *parent) replaceable(base string, n *disk.NewFile) error {
	st, err := p.stat(base)
	if errors.Is(err, unix.ENOENT) {
		return nil
	}
	if err != nil {
		return fail("look at", p.join(base), err)
	}
	is := kind(&st)
	switch {
	case is == disk.Special:
		return fail("replace", p.join(base), errors.New("it is "+is.String()+", which is never replaced"))
	case is == disk.Directory && n.Force:
		return fail("replace", p.join(base), p.checkUnmounted(base))
	case (is == disk.Directory || n.Kind == disk.Directory) && !n.Force:
		return fail("replace", p.join(base), errors.New("it is "+is.String()+", which only force replaces"))
	}
	return nil
}

// finish writes the content and sets the attributes of a new entry. It syncs a file outside a Batch.
func (p *parent) finish(made *newEntry, temp, base string, n *disk.NewFile, label chosenLabel) (lost []string, err error) {
	if made.file != nil {
		if n.Content != nil {
			w := sparseWriter{File: made.file}
			if err := n.Content(w); err != nil {
				return nil, err
			}
			if made.size, err = w.trim(); err != nil {
				return nil, err
			}
		}
		if lost, err = p.copyAttributes(made.file, base, n.Mode); err != nil {
			return nil, err
		}
	}
	made.restoreAttributes(n.Attributes) // before the mode lets the users of an inherited access list in
	if err := label.give(p.fd, temp, made); err != nil {
		return nil, err
	}
	if err := p.setAttributes(made, temp, n); err != nil {
		return nil, err
	}
	lost = append(lost, made.restoreAttributes(n.Attributes)...) // a new owner has dropped the capabilities
	if made.file != nil && !made.isBatched {
		if err := made.file.Sync(); err != nil {
			return nil, err
		}
	}
	if made.file != nil {
		if err := made.file.Close(); err != nil { // a validator cannot execute a file that is open for writing
			return nil, err
		}
	}
	switch {
	case n.Ready == nil:
	case n.Kind == disk.Regular && isUnitName(base):
		err = p.checkCopy(made, base, n.Ready)
	default:
		err = p.checkReady(temp, n.Ready)
	}
	if err != nil {
		return nil, err
	}
	return lost, nil
}

// checkReady runs a check on the new file. It fails when the check has changed
// the file, because the file would no longer be as declared.
func (p *parent) checkReady(temp string, check func(path string) error) error {
	before, err := p.stat(temp)
	if err != nil {
		return err
	}
	if err := check(p.join(temp)); err != nil {
		return err
	}
	after, err := p.stat(temp)
	if err != nil || after.Ino != before.Ino || after.Size != before.Size || after.Mtim != before.Mtim {
		return fmt.Errorf("%s was changed or removed by the check", p.join(temp))
	}
	return nil
}

// move moves the finished entry to its place in one step. When a directory is
// involved on either side, the two entries are swapped and the old one stands
// under the temporary name. That needs force: it may have appeared since Check. With an
// error, swapped reports whether a part of the old directory is gone.
func (p *parent) move(temp, base string, n *disk.NewFile) (swapped bool, err error) {
	if err := p.unchanged(base, n.Was); err != nil {
		return false, err
	}
	was, err := p.stat(base)
	if err != nil && !errors.Is(err, unix.ENOENT) {
		return false, err
	}
	now, nowErr := p.stat(temp)
	if nowErr != nil {
		return false, nowErr
	}
	directory := kind(&now) == disk.Directory
	switch {
	case err == nil && (directory || kind(&was) == disk.Directory):
		if !n.Force {
			return false, errCreatedMeanwhile
		}
		if err := p.checkUnmounted(base); err != nil { // again: a download or a validator takes time
			return false, err
		}
		err := exchangeAt(p.fd, temp, p.fd, base)
		if errors.Is(err, unix.EXDEV) || isUnknownRename(err) { // a directory of a container's image cannot be moved
			err = p.removeAll(base)
			if err == nil {
				err = unix.Renameat(p.fd, temp, p.fd, base)
			}
			return err != nil, err
		}
		return err == nil, err
	case directory, n.Was != nil && n.Was.Kind == disk.Missing: // an empty directory that appeared meanwhile may be in use
		return false, renameNew(p.fd, temp, p.fd, base)
	}
	return false, unix.Renameat(p.fd, temp, p.fd, base)
}

// unchanged returns an error when an entry is not the one that was compared.
func (p *parent) unchanged(base string, was *disk.State) error {
	if was == nil {
		return nil
	}
	st, err := p.stat(base)
	switch {
	case errors.Is(err, unix.ENOENT) && was.Kind == disk.Missing:
		return nil
	case err != nil:
		return err
	case was.Kind == disk.Missing:
		return errCreatedMeanwhile
	}
	if inode, changed := version(&st); inode != was.Inode || changed != was.Changed {
		return disk.ErrChangedMeanwhile
	}
	return nil
}

// writeInPlace writes the content into the file that exists, and sets the
// attributes of n. Done reports whether the file may have changed.
func (p *parent) writeInPlace(base string, n *disk.NewFile, label chosenLabel) (done bool, err error) {
	fd, err := openRetry(p.fd, base, unix.O_WRONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0)
	if err != nil {
		return false, err
	}
	file := os.NewFile(uintptr(fd), p.join(base))
	defer file.Close() // Sync has reported what a write could not
	var st unix.Stat_t
	if err := unix.Fstat(fd, &st); err != nil {
		return false, err
	}
	switch {
	case kind(&st) != disk.Regular:
		return false, disk.ErrChangedMeanwhile
	case p.hasForeignNames(&st):
		return false, errForeignNames
	}
	if err := p.unchanged(base, n.Was); err != nil {
		return false, err
	}
	if err := label.give(p.fd, base, &newEntry{hold: fd, stat: st}); err != nil {
		return false, err
	}
	if n.Content != nil {
		if err := n.Content(sparseWriter{File: file, clear: true}); err != nil {
			return true, err
		}
	}
	end, err := file.Seek(0, io.SeekCurrent)
	if err == nil {
		err = file.Truncate(end)
	}
	if err == nil {
		err = file.Sync()
	}
	if err != nil {
		return true, err
	}
	i, err := openEntry(p.fd, base)
	if err != nil {
		return true, err
	}
	defer i.close()
	return true, p.set(i, base, n.Mode, n.UID, n.GID)
}

// openOrMakeParent opens the directory of a path. With parents it makes the missing ones first, each as above.
func openOrMakeParent(path string, parents bool, above disk.NewFile) (*parent, string, error) {
	p, base, err := openParent(path)
	if parents && errors.Is(err, unix.ENOENT) {
		makingParents.Lock()
		err = makeParents(path, above)
		makingParents.Unlock()
		if err != nil {
			return nil, "", err
		}
		p, base, err = openParent(path)
	}
	return p, base, describeMissing(err)
}

// makingParents keeps parallel resources from creating one directory under the same temporary name.
var makingParents sync.Mutex

// makeParents creates the missing directories above a path. The caller holds makingParents.
func makeParents(path string, above disk.NewFile) error {
	p, _, err := openParent(path)
	if err == nil {
		p.close()
	}
	if !errors.Is(err, unix.ENOENT) {
		return err
	}
	dir := filepath.Dir(path)
	if err := makeParents(dir, above); err != nil {
		return err
	}
	_, _, err = Put(dir, above)
	if errors.Is(err, errCreatedMeanwhile) {
		return nil // by a command, or another run
	}
	return err
}

// finishName syncs the new name. It sets owner and mode again, because some
// file systems forget them over a rename.
func (p *parent) finishName(made *newEntry, base string, n *disk.NewFile) error {
	if err := p.setAttributes(made, base, n); err != nil {
		return p.describe("finish", base, err)
	}
	if err := p.sync(); err != nil {
		return fail("sync directory", p.path, err)
	}
	return nil
}

// sync syncs the names of the directory. A directory that can be entered but not
// read cannot be synced; its names are as durable as the file system makes them.
func (p *parent) sync() error {
	fd, err := openRetry(p.fd, ".", unix.O_RDONLY|unix.O_DIRECTORY, 0)
	if errors.Is(err, unix.EACCES) {
		return nil
	}
	if err != nil {
		return err
	}
	dir := os.NewFile(uintptr(fd), p.path)
	defer dir.Close()
	if err := dir.Sync(); err != nil && !errors.Is(err, unix.EINVAL) && !errors.Is(err, unix.ENOTSUP) { // some file systems sync no directories
		return err
	}
	return nil
}
