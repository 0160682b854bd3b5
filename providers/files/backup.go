//go:build linux || darwin

package files

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model/disk"
)

// Backup copies the entry at an absolute path to the same path below dir, a
// private directory of settle: files, links and the contents of directories. It
// keeps a copy that exists, because that one is older. The index gets their attributes.
func Backup(path, dir string) error { return BackupAs(path, path, dir) }

// BackupAs is like Backup for an entry that has been moved from path to current.
func BackupAs(current, path, dir string) error {
	p, base, err := openParent(current)
	if err != nil {
		return err
	}
	defer p.close()
	to := filepath.Join(dir, path)
	index := describeAbove(path, dir)
	if err := makeDurablePlace(path, dir); err != nil {
		return fmt.Errorf("back up %s: %w", path, err)
	}
	if err := errors.Join(p.backUp(base, dir, path, &index), appendIndex(dir, index.text)); err != nil {
		return fmt.Errorf("back up %s: %w", path, err)
	}
	if err := syncDirectory(filepath.Dir(to)); err != nil {
		return fmt.Errorf("back up %s: %w", path, err)
	}
	return nil
}

// describeAbove returns the lines of the index for the directories above a path that the backup lacks.
func describeAbove(path, dir string) (lines indexLines) {
	for at := filepath.Dir(path); at != filepath.Dir(at); at = filepath.Dir(at) {
		var st unix.Stat_t
		if _, err := os.Lstat(filepath.Join(dir, at)); err == nil {
			break
		}
		if unix.Stat(at, &st) == nil {
			lines.add(roleAbove, at, &st, readLabel(at+"/"))
		}
	}
	return lines
}

func (l *indexLines) add(role, path string, st *unix.Stat_t, label string) {
	l.name(account{kindUser, st.Uid})
	l.name(account{kindGroup, st.Gid})
	if label != "" {
		l.text = fmt.Appendf(l.text, labelFormat, label, path)
	}
	l.text = fmt.Appendf(l.text, indexFormat, role, st.Mode&0o7777, st.Uid, st.Gid, st.Mtim.Nano(), path)
}

func syncDirectory(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	defer dir.Close()
	return dir.Sync()
}

func (p *parent) backUp(base, dir, path string, index *indexLines) error {
	st, err := p.stat(base)
	if err != nil {
		return err
	}
	to := filepath.Join(dir, path)
	index.add(roleCopy, path, &st, readLabel(p.join(base)))
	switch kind(&st) {
	case disk.Regular:
		err = p.backUpFile(base, to, true)
	case disk.Directory:
		err = p.backUpDirectory(base, dir, path, index)
	case disk.Link:
		var target string
		if target, err = readlink(p.fd, base); err == nil {
			err = os.Symlink(target, to)
		}
	default: // a pipe, a socket or a device has no content
	}
	if errors.Is(err, os.ErrExist) {
		return nil
	}
	return err
}

func (p *parent) backUpFile(base, to string, syncs bool) error {
	fd, err := openRetry(p.fd, base, unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0)
	if err != nil {
		return err
	}
	from := os.NewFile(uintptr(fd), p.join(base))
	defer from.Close()
	copied, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	w := sparseWriter{File: copied}
	_, err = io.CopyN(w, from, math.MaxInt64)
	if errors.Is(err, io.EOF) {
		_, err = w.trim()
	}
	if err == nil && syncs {
		err = copied.Sync()
	}
	err = errors.Join(err, copied.Close())
	if err != nil {
		_ = os.Remove(to) // a partial copy is worse than no copy
	}
	return err
}

func (p *parent) backUpDirectory(base, top, path string, index *indexLines) error {
	to := filepath.Join(top, path)
	fd, err := openRetry(p.fd, base, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_NOFOLLOW, 0)
	if err != nil {
		return err
	}
	dir := os.NewFile(uintptr(fd), p.join(base))
	defer dir.Close()
	if info, err := os.Lstat(to); err != nil || !info.IsDir() { // an entry of it may have a copy already
		if err := os.Mkdir(to, 0o700); err != nil {
			return err
		}
	}
	names, err := dir.Readdirnames(-1)
	if err != nil {
		return err
	}
	below := &parent{fd: fd, path: dir.Name()}
	for _, name := range names {
		if err := below.backUp(name, top, filepath.Join(path, name), index); err != nil {
			return err
		}
	}
	return syncDirectory(to)
}

// IsCopiedWhole reports whether a backup holds all of the entry at a path. It holds no special files, no hard links
// and no extended attributes but the SELinux label. Only root restores another user's entry.
func IsCopiedWhole(path string) bool {
	var st unix.Stat_t
	if unix.Lstat(path, &st) != nil {
		return false
	}
	format := st.Mode & unix.S_IFMT
	isPlain := format == unix.S_IFDIR || (format == unix.S_IFREG || format == unix.S_IFLNK) && st.Nlink == 1
	uid, gid := st.Uid, st.Gid
	return isPlain && MayGive(&uid, &gid) == nil && !hasOwnAttributes(path)
}
