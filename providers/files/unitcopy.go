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

// isUnitName reports whether name has a systemd unit suffix, such as .service.
func isUnitName(name string) bool { return units.Suffix(name) != "" }

// nameCopyDirectory returns the name, to be passed to temporary, of the directory in which a systemd unit's copy is
// validated.
func nameCopyDirectory(base string) string { return base + ".copy" }

// checkCopy validates a copy of the new file that has the final name, because systemd-analyze infers the unit type from the
// name. The copy is in a temporary directory next to the file, so that the next run can clean it up after a kill.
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
		_ = unix.Fchmod(dir.hold, 0o711) // the validator may switch to another user who can read the file
		err = own.checkReady(base, check)
	}
	if left := p.removeAll(temporary(name)); err == nil {
		return left
	}
	return err
}

// writeCopy creates the file name with the content, owner and mode of made.
func (p *parent) writeCopy(made *newEntry, name string) error {
	var st unix.Stat_t
	if err := unix.Fstat(made.hold, &st); err != nil {
		return err
	}
	// Read through the lock's descriptor, which works regardless of the file's mode.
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
	// Ignore errors: some file systems have no owners or modes, and the copy works without them.
	_ = file.Chown(int(st.Uid), int(st.Gid))
	_ = file.Chmod(os.FileMode(st.Mode).Perm())
	return errors.Join(err, file.Close())
}
