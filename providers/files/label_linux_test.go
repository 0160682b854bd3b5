package files_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/files"
)

func TestSSHDirectoryIsCreatedUnderItsOwnName(t *testing.T) {
	home := t.TempDir()
	watch, err := unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC)
	must(t, err)
	defer unix.Close(watch)
	_, err = unix.InotifyAddWatch(watch, home, unix.IN_CREATE)
	must(t, err)
	path := filepath.Join(home, ".ssh")
	_, _, err = files.Put(path, disk.NewFile{Kind: disk.Directory, Mode: bits(0o750)})
	must(t, err)
	events := make([]byte, 4096)
	n, err := unix.Read(watch, events)
	must(t, err)
	if name := strings.TrimRight(string(events[unix.SizeofInotifyEvent:n]), "\x00"); name != ".ssh" {
		t.Errorf("it was created as %q", name)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o750 {
		t.Errorf("got %v, %v", info, err)
	}
}
