package publish

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

func TestAReportKeepsItsAccessListOrNone(t *testing.T) {
	const access, inherited = "system.posix_acl_access", "system.posix_acl_default"
	// user::rwx user:ID:r-- group::r-- mask::r-- other::---
	list := func(id string) []byte {
		const none = "\xff\xff\xff\xff"
		return []byte("\x02\x00\x00\x00\x01\x00\x07\x00" + none + "\x02\x00\x04\x00" + id + "\x00\x00\x00" +
			"\x04\x00\x04\x00" + none + "\x10\x00\x04\x00" + none + "\x20\x00\x00\x00" + none)
	}
	for _, want := range [][]byte{nil, list("\x01")} {
		path := filepath.Join(t.TempDir(), "report")
		err := os.WriteFile(path, nil, 0o640)
		if err := unix.Setxattr(filepath.Dir(path), inherited, list("\x02"), 0); err != nil {
			t.Skipf("no access lists here: %v", err)
		}
		if err == nil && want != nil {
			err = unix.Setxattr(path, access, want, 0)
		}
		if err == nil {
			err = writeReport(path, []byte("new"))
		}
		got := make([]byte, 100)
		n, _ := unix.Getxattr(path, access, got) // -1 without a list
		if got = got[:max(n, 0)]; err != nil || !bytes.Equal(got, want) {
			t.Errorf("the list is %q, want %q; %v", got, want, err)
		}
	}
}
