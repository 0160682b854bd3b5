package files

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/providers/internal/mounttable"
)

// openDirectory also opens a directory that can be entered but not listed.
const openDirectory = unix.O_PATH | unix.O_DIRECTORY

// openPlainFile opens a regular file that has one name and no link on its way. No rule then needs its directory.
func openPlainFile(path string) (fd int, ok bool) {
	fd, err := unix.Openat2(unix.AT_FDCWD, filepath.Clean(path), &unix.OpenHow{
		Flags: unix.O_RDONLY | unix.O_LARGEFILE | unix.O_NONBLOCK | unix.O_CLOEXEC, Resolve: unix.RESOLVE_NO_SYMLINKS,
	})
	if err != nil {
		return -1, false
	}
	var st unix.Stat_t
	if unix.Fstat(fd, &st) != nil || st.Mode&unix.S_IFMT != unix.S_IFREG || st.Nlink != 1 {
		_ = unix.Close(fd) // nothing was written
		return -1, false
	}
	return fd, true
}

// openWithoutLinks opens a directory in one call. It fails when a link is on the way.
func openWithoutLinks(dir string) (int, error) {
	return unix.Openat2(unix.AT_FDCWD, dir, &unix.OpenHow{
		Flags: openDirectory | unix.O_CLOEXEC, Resolve: unix.RESOLVE_NO_SYMLINKS,
	})
}

// openToRead opens a file or directory for reading in one call. It fails when a link is on the way, or at the end.
func openToRead(path string) (int, error) {
	return unix.Openat2(unix.AT_FDCWD, path, &unix.OpenHow{
		Flags: unix.O_RDONLY | unix.O_LARGEFILE | unix.O_CLOEXEC, Resolve: unix.RESOLVE_NO_SYMLINKS,
	})
}

// openEntry opens an entry of a directory itself.
func openEntry(dir int, name string) (*entry, error) {
	fd, err := openRetry(dir, name, unix.O_PATH|unix.O_NOFOLLOW, 0)
	if err != nil {
		return nil, err
	}
	i := &entry{fd: fd}
	if err := unix.Fstat(fd, &i.stat); err != nil {
		i.close()
		return nil, err
	}
	if i.stat.Mode&unix.S_IFMT == unix.S_IFLNK {
		if i.target, err = readlink(fd, ""); err != nil {
			i.close()
			return nil, err
		}
	}
	return i, nil
}

func (i *entry) chown(_ int, _ string, uid, gid int) error {
	return unix.Fchownat(i.fd, "", uid, gid, unix.AT_EMPTY_PATH)
}

func (i *entry) chmod(_ int, _ string, mode uint32) error {
	err := unix.Fchmodat(i.fd, "", mode, unix.AT_EMPTY_PATH)
	if errors.Is(err, unix.EOPNOTSUPP) || errors.Is(err, unix.EINVAL) { // a kernel before 6.6
		err = unix.Chmod("/proc/self/fd/"+strconv.Itoa(i.fd), mode)
	}
	return err
}

// version returns the inode and the time of the last change of an entry.
func version(st *unix.Stat_t) (inode uint64, changed int64) { return st.Ino, st.Ctim.Nano() }

// isMount reports whether something is mounted at an entry, also a part of the same file
// system. A kernel before 5.8 does not tell.
func isMount(dir int, name string) bool {
	var st unix.Statx_t
	err := unix.Statx(dir, name, unix.AT_SYMLINK_NOFOLLOW|unix.AT_NO_AUTOMOUNT|unix.AT_STATX_DONT_SYNC, 0, &st)
	return err == nil && st.Attributes&unix.STATX_ATTR_MOUNT_ROOT != 0
}

// isUnmountedFile reports whether an entry is known to be neither a directory nor a mount, as Linux tells since 5.8.
func (p *parent) isUnmountedFile(base string) bool {
	var st unix.Statx_t
	err := unix.Statx(p.fd, base, unix.AT_SYMLINK_NOFOLLOW|unix.AT_NO_AUTOMOUNT|unix.AT_STATX_DONT_SYNC, unix.STATX_TYPE, &st)
	if err != nil || st.Attributes_mask&unix.STATX_ATTR_MOUNT_ROOT == 0 {
		return false
	}
	return st.Mode&unix.S_IFMT != unix.S_IFDIR && st.Attributes&unix.STATX_ATTR_MOUNT_ROOT == 0
}

// lookUpMount is mountPoint by the table of mounts. Known is false without /proc.
func (p *parent) lookUpMount(base string) (at string, known bool) {
	if p.isUnmountedFile(base) {
		return "", true
	}
	dir, err := os.Readlink("/proc/self/fd/" + strconv.Itoa(p.fd))
	if err != nil {
		return "", false
	}
	table, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil {
		return "", false
	}
	path := filepath.Join(dir, base)
	for line := range strings.Lines(string(table)) {
		const pointField = 4
		fields := strings.Fields(line)
		if len(fields) <= pointField {
			continue
		}
		at := mounttable.Unescape(fields[pointField])
		if at == path || strings.HasPrefix(at, path+"/") {
			return at, true
		}
	}
	return "", true
}

// exchangeAt swaps two entries of directories in one step.
func exchangeAt(dirA int, a string, dirB int, b string) error {
	return unix.Renameat2(dirA, a, dirB, b, unix.RENAME_EXCHANGE)
}

// renameNoReplaceAt renames an entry to a name that is free.
func renameNoReplaceAt(dirFrom int, from string, dirTo int, to string) error {
	return unix.Renameat2(dirFrom, from, dirTo, to, unix.RENAME_NOREPLACE)
}

// SyncFilesystem syncs the file system of an open directory.
func SyncFilesystem(dir int) error { return unix.Syncfs(dir) }

// isImmutable reports whether an open file has an attribute that forbids any change.
func isImmutable(fd int) bool {
	const immutable, appendOnly = 0x10, 0x20
	flags, err := unix.IoctlGetUint32(fd, unix.FS_IOC_GETFLAGS)
	return err == nil && flags&(immutable|appendOnly) != 0
}

// allowChanges is the command that removes the attribute.
const allowChanges = "chattr -i -a"

// hasChownRight reports whether settle can give files to any user. Root in a container
// may lack this right, and a service that is not root may have it.
func hasChownRight() bool {
	header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	var sets [2]unix.CapUserData // the version has 64 capabilities
	err := unix.Capget(&header, &sets[0])
	return err == nil && sets[0].Effective&(1<<unix.CAP_CHOWN) != 0
}
