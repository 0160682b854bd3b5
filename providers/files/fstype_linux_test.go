package files

import (
	"testing"

	"golang.org/x/sys/unix"
)

func TestWhichFileSystemsGetBatchesAndCachedDigests(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		kind            fileSystemType
		batches, caches bool
	}{
		"ext4":      {unix.EXT4_SUPER_MAGIC, true, true},
		"Btrfs":     {unix.BTRFS_SUPER_MAGIC, true, true},
		"tmpfs":     {unix.TMPFS_MAGIC, true, false},
		"overlayfs": {unix.OVERLAYFS_SUPER_MAGIC, false, false},
		"FUSE":      {unix.FUSE_SUPER_MAGIC, false, false},
		"unknown":   {readFileSystemType(-1), false, false},
	} {
		batches, caches := row.kind.hasReliableSyncfs(), row.kind.isLocalDisk()
		if batches != row.batches || caches != row.caches {
			t.Errorf("%s: batches %t, caches %t", name, batches, caches)
		}
	}
}
