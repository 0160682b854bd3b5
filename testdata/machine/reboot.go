//go:build linux

package machine

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// StartRebootable is Start for a machine whose files outlast a reboot, and that has a boot id of its own.
func StartRebootable(tb testing.TB) *Machine {
	tb.Helper()
	return startRebootable(tb, "/", "")
}

// StartFrom is StartOffline for a machine that can reboot, and whose files are a copy of the system in
// the directory root. That system needs systemd. A reboot removes the devices of Connect.
func StartFrom(tb testing.TB, root string) *Machine {
	tb.Helper()
	return startRebootable(tb, root, "--net").addSettle(tb)
}

func startRebootable(tb testing.TB, root, net string) *Machine {
	tb.Helper()
	Require(tb)
	dir, err := os.MkdirTemp("", "settle-machine-") //nolint:usetesting // stop removes it, after it has unmounted the files
	if err != nil {
		tb.Fatal(err)
	}
	if err := os.Symlink(root, filepath.Join(dir, "lower")); err != nil {
		tb.Fatal(err)
	}
	files := filepath.Join(dir, "fs") // boot.sh takes it as it is when it is mounted
	if err := os.Mkdir(files, 0o755); err != nil {
		tb.Fatal(err)
	}
	if err := syscall.Mount("none", files, "tmpfs", 0, ""); err != nil {
		tb.Fatal(err)
	}
	m, err := bootIn(dir, net)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(m.stop)
	return m
}

// BootAgain waits until a machine of StartRebootable or StartFrom has shut down, and boots it.
func (m *Machine) BootAgain(tb testing.TB) {
	tb.Helper()
	_ = m.holder.Wait() // a reboot ends the first process of a namespace with a signal
	m.recordCPU()
	m.pid = 0
	m.removeGroups()
	if err := m.launch(); err != nil {
		tb.Fatal(err)
	}
}
