//go:build linux

package pkg_test

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

var roots = flag.String("roots", "", "a directory on the root file system for Debian 13 and sid (dnf5): also test these, and make them if they are missing")

// TestNewerSystems runs only in .ci/nightly, because Debian sid moves.
func TestNewerSystems(t *testing.T) {
	if *roots == "" {
		t.Skip("needs Debian 13 and sid: give -roots DIR")
	}
	t.Parallel()
	machine.Require(t)
	t.Run("apt 3", func(t *testing.T) { testApt(t, makeRoot(t, "trixie", "--include=python3")) })
	// The index of sid expires after a week, and a mirror may have an older one. Its signature is still checked.
	const takeOldIndex = `--aptopt=Acquire::Check-Valid-Until "false"`
	t.Run("dnf5", func(t *testing.T) { testDnf(t, makeRoot(t, "sid", "--include=dnf5,rpm,createrepo-c", takeOldIndex)) })
}

// makeRoot returns the directory of a release of Debian, and makes it once, with these options of mmdebstrap.
func makeRoot(t *testing.T, suite string, options ...string) string {
	t.Helper()
	dir, err := filepath.Abs(filepath.Join(*roots, suite))
	if err == nil {
		err = os.MkdirAll(*roots, 0o755)
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(dir + "/usr/bin/apt-get"); err == nil {
		return dir
	}
	options = append(options, "--variant=apt", suite, dir)
	if out, err := exec.CommandContext(t.Context(), "mmdebstrap", options...).CombinedOutput(); err != nil {
		t.Fatalf("make %s: %v\n%s", dir, err, out)
	}
	return dir
}

// enter prepares the root of a newer system. The machine sees a copy of it.
func (h *host) enter() {
	if h.root != "" {
		h.Machine.Shell(h.t, `root=`+h.root+`; mount --bind $root $root # rpm 6 runs no script unless / is a mount point
cd $root; mkdir -p share; mount --bind /share share; mount --rbind /dev dev; mount -t proc proc proc
test ! -x usr/bin/dnf5 || ln -sf dnf5 usr/bin/dnf # as on Fedora`)
	}
}

// Run runs a command in the system under test.
func (h *host) Run(tb testing.TB, argv ...string) (string, int) {
	tb.Helper()
	if h.root != "" {
		argv = append([]string{"chroot", h.root}, argv...)
	}
	return h.Machine.Run(tb, argv...)
}

// Shell runs a script in the system under test, and fails the test unless it exits 0.
func (h *host) Shell(tb testing.TB, script string) string {
	tb.Helper()
	output, code := h.Run(tb, "/bin/sh", "-euc", script)
	if code != 0 {
		tb.Fatalf("exit %d: %s\n%s", code, script, output)
	}
	return output
}

// need skips a test on a system without a program.
func (h *host) need(program string) {
	h.t.Helper()
	if _, code := h.Run(h.t, "which", program); code != 0 {
		h.t.Skipf("needs %s", program)
	}
}
