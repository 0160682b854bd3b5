package files

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/model/disk"
)

// inOwnMounts runs the test again in a process whose mounts nobody else sees. It
// reports whether this is that process.
func inOwnMounts(t *testing.T) bool {
	t.Helper()
	const marker = "SETTLE_FILES_TEST_HAS_ITS_OWN_MOUNTS"
	if os.Getenv(marker) != "" {
		return true
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), marker+"=1", "GOCOVERDIR="+t.TempDir())
	cmd.SysProcAttr = &unix.SysProcAttr{Unshareflags: unix.CLONE_NEWNS}
	if out, err := cmd.CombinedOutput(); errors.Is(err, unix.EPERM) {
		t.Skip("needs a root that may mount")
	} else if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	return false
}

// A mount that is made after the first check keeps its files, and its place.
func TestALateMountIsNotEmptied(t *testing.T) {
	if !inOwnMounts(t) {
		return
	}
	for name, remove := range map[string]func(*Staging) error{
		"removal": func(s *Staging) error { return s.p.removeAll(s.base) },
		"exchange": func(s *Staging) error {
			_, err := s.Place(t.Context(), Placement{Purge: true})
			return err
		},
		"exchange in steps": func(s *Staging) error {
			return errors.Join(s.Root.Rename(stagedTree, stagedReady), s.p.finishExchange(s.made.hold, &s.made.stat, s.name))
		},
		"merge": func(s *Staging) error {
			made := s.Root.Mkdir(stagedTree+"/m", 0o755)
			_, err := s.merge(t.Context(), true)
			return errors.Join(made, err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir, other := t.TempDir(), t.TempDir()
			at := filepath.Join(dir, "d", "m")
			if err := errors.Join(os.MkdirAll(at, 0o755), os.WriteFile(other+"/precious", nil, 0o600)); err != nil {
				t.Fatal(err)
			}
			s, err := NewStaging(filepath.Dir(at), true)
			if err == nil {
				err = unix.Mount(other, at, "", unix.MS_BIND, "")
			}
			if err != nil {
				t.Fatal(err)
			}
			defer unix.Unmount(at, unix.MNT_DETACH)
			defer s.Close()
			if err := remove(s); !errors.Is(err, disk.ErrMountPoint) {
				t.Errorf("the error is %v", err)
			}
			if _, err := os.Stat(at + "/precious"); err != nil {
				t.Error(err)
			}
		})
	}
}
