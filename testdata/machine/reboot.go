//go:build linux

package machine

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// StartRebootable is like Start, but the machine has its own boot id and its files survive a reboot.
func StartRebootable(tb testing.TB) *Machine {
	tb.Helper()
	return startRebootable(tb, "/", "")
}

// StartFrom is like StartOffline, but the machine can reboot, and runs a copy of the system in the directory root, which
// must include systemd. A reboot removes the interfaces created by Connect.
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
	files := filepath.Join(dir, "fs") // boot.sh reuses this directory if it is already mounted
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

// BootAgain waits for a machine from StartRebootable or StartFrom to shut down, and boots it again.
func (m *Machine) BootAgain(tb testing.TB) {
	tb.Helper()
	_ = m.holder.Wait() // a reboot kills the namespace's PID 1 with a signal, so Wait fails
	m.recordCPU()
	m.pid = 0
	m.removeGroups()
	if err := m.launch(); err != nil {
		tb.Fatal(err)
	}
}
