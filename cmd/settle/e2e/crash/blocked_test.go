//go:build linux

package crash

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/testdata/tier"
)

// A lease on the file "leased" blocks settle's open as a hung mount would.
func TestSignalsEndABlockedRun(t *testing.T) {
	tier.RequireLong(t, "settle waits for seconds before it gives up")
	t.Parallel()
	const (
		inCheck = `{command: "true", inputs: "late*", require: exec#open}`
		inRun   = `{command: ln -sf leased out, inputs: settle.yaml, generates: out, require: exec#open}`
	)
	for _, c := range []struct {
		name, work, grace, pause, wantStored string
		signals                              []os.Signal
	}{
		{"a second signal during a check", inCheck, "1h", "6s", "interrupted", []os.Signal{unix.SIGINT, unix.SIGTERM}},
		{"one signal after a command", inRun, "10s", "1ms", "1 refresh owed", []os.Signal{unix.SIGTERM}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			b := newBlockedRun(t, `resources:
  - exec:
      - open: {command: ln -sf leased late}
      - work: `+c.work+`
      - close: {command: "sh -c 'test -e tried && touch closed || ! touch tried'", tries: 2, try_sleep: `+c.pause+`, closes: exec#open, require: exec#work}
      - reload: {command: "true", subscribe: exec#work, refreshonly: true, require: exec#close}
`)
			out := b.interrupt(c.signals, "apply", "--grace", c.grace)
			if _, err := os.Stat(filepath.Join(b.dir, "closed")); err != nil || !strings.Contains(out, "stopped waiting") {
				t.Fatalf("the closer: %v\n%s", err, out)
			}
			for _, step := range [][2]string{{"show", c.wantStored}, {"apply", "refreshed by exec#work"}} {
				if out, _ := b.command(step[0]).CombinedOutput(); !strings.Contains(string(out), step[1]) {
					t.Errorf("%s lacks %q:\n%s", step[0], step[1], out)
				}
			}
		})
	}
	t.Run("a second signal outside of a resource", func(t *testing.T) {
		t.Parallel()
		b := newBlockedRun(t, "resources: [exec: [a: {command: 'true'}]]\n")
		b.interrupt([]os.Signal{unix.SIGINT, unix.SIGTERM}, "apply", "--ci", "github")
	})
}

// blockedRun is a project with a lease on its file "leased".
type blockedRun struct {
	t     *testing.T
	dir   string
	lease *os.File
}

func newBlockedRun(t *testing.T, manifest string) *blockedRun {
	t.Helper()
	b := &blockedRun{t: t, dir: t.TempDir()}
	err := os.WriteFile(filepath.Join(b.dir, "settle.yaml"), []byte(manifest), 0o600)
	if err == nil {
		b.lease, err = os.Create(filepath.Join(b.dir, "leased"))
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = b.lease.Close() })
	if _, err := unix.FcntlInt(b.lease.Fd(), unix.F_SETLEASE, unix.F_WRLCK); err != nil {
		t.Skipf("the file system has no leases: %v", err)
	}
	return b
}

func (b *blockedRun) command(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(b.t.Context(), "settle", append(args, "--state-dir", "state")...)
	cmd.Dir, cmd.Env = b.dir, append(os.Environ(), "GITHUB_OUTPUT=leased")
	return cmd
}

// interrupt starts settle, sends the signals once it is blocked, and returns its output. Then it ends the lease.
func (b *blockedRun) interrupt(signals []os.Signal, args ...string) string {
	var out strings.Builder
	cmd := b.command(args...)
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Start(); err != nil {
		b.t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(b.t.Context(), time.Minute)
	defer cancel()
	for ticks := time.Tick(10 * time.Millisecond); ctx.Err() == nil; <-ticks {
		if kind, _ := unix.FcntlInt(b.lease.Fd(), unix.F_GETLEASE, 0); kind != unix.F_WRLCK { // an open is waiting
			break
		}
	}
	for i, signal := range signals {
		if i > 0 {
			time.Sleep(2 * time.Second) // a signal within half a second of the first would count as a duplicate
		}
		_ = cmd.Process.Signal(signal) // the exit code shows a failure
	}
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() < 128 {
		b.t.Fatalf("settle did not end by the signal: %v\n%s", err, &out)
	}
	_, _ = unix.FcntlInt(b.lease.Fd(), unix.F_SETLEASE, unix.F_UNLCK) // the kernel also ends the lease by itself
	return out.String()
}
