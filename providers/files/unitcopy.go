//go:build linux || darwin

package files

import (
	"errors"
	"io"
	"os"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/units"
)

// isUnitName reports whether a name ends as that of a systemd unit does.
func isUnitName(name string) bool { return units.Suffix(name) != "" }

// nameCopyDirectory returns the name whose temporary name the directory with the copy of a unit has.
func nameCopyDirectory(base string) string { return base + ".copy" }

// checkCopy runs a check on a copy of the new file under its final name, because systemd-analyze
// takes the kind of a unit from the name. The copy is in a directory of its own, which lies
// beside the file so that the next run finds it after a kill.
func (p *parent) checkCopy(made *newEntry, base string, check func(path string) error) error {
	name := nameCopyDirectory(base)
	dir, err := p.make(name, &disk.NewFile{Kind: disk.Directory, Mode: new(uint32(0o700))})
	if err != nil {
		return err
	}
	defer dir.close()
	own := &parent{fd: dir.hold, path: p.join(temporary(name))}
	err = own.writeCopy(made, base)
	if err == nil {
		_ = unix.Fchmod(dir.hold, 0o711) // a check may change to a user whom the file's mode lets read
		err = own.checkReady(base, check)
	}
	if left := p.removeAll(temporary(name)); err == nil {
		return left
	}
	return err
}

// writeCopy creates a file with the content, the owner and the mode of a new entry.
func (p *parent) writeCopy(made *newEntry, name string) error {
	var st unix.Stat_t
	if err := unix.Fstat(made.hold, &st); err != nil {
		return err
	}
	// The descriptor of the lock can read the entry whatever its mode is.
	held, err := unix.FcntlInt(uintptr(made.hold), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return err
	}
	source := os.NewFile(uintptr(held), name)
	defer source.Close()
	fd, err := openRetry(p.fd, name, unix.O_WRONLY|unix.O_CREAT|unix.O_EXCL|unix.O_NOFOLLOW, 0o600)
	if err != nil {
		return err
	}
	file := os.NewFile(uintptr(fd), p.join(name))
	_, err = io.Copy(file, io.NewSectionReader(source, 0, st.Size))
	// Some file systems have neither owners nor modes, and the copy serves without them.
	_ = file.Chown(int(st.Uid), int(st.Gid))
	_ = file.Chmod(os.FileMode(st.Mode).Perm())
	return errors.Join(err, file.Close())
}
