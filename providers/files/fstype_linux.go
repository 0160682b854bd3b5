package files

import "golang.org/x/sys/unix"

// fileSystemType is the magic number of a file system, or 0 if it is unknown.
type fileSystemType uint32

func readFileSystemType(fd int) fileSystemType {
	var st unix.Statfs_t
	if unix.Fstatfs(fd, &st) != nil {
		return 0
	}
	return fileSystemType(st.Type)
}

// isLocalDisk reports whether t is ext4, XFS or Btrfs. There, a lease detects every writer, and a later writer changes
// the ctime. FUSE and network file systems have writers elsewhere, and on tmpfs, mmap may keep the ctime.
func (t fileSystemType) isLocalDisk() bool {
	return t == unix.EXT4_SUPER_MAGIC || t == unix.XFS_SUPER_MAGIC || t == unix.BTRFS_SUPER_MAGIC
}

// hasReliableSyncfs reports whether syncfs is known to be as durable as an fsync of each file. On FUSE and on some
// network file systems, syncfs does not reach the server. On overlayfs, it does not report a failed write.
func (t fileSystemType) hasReliableSyncfs() bool { return t.isLocalDisk() || t == unix.TMPFS_MAGIC }

// hasReliableSyncfs is like fileSystemType.hasReliableSyncfs for the file system of dir.
func hasReliableSyncfs(dir string) bool {
	var st unix.Statfs_t
	return unix.Statfs(dir, &st) == nil && fileSystemType(st.Type).hasReliableSyncfs()
}
