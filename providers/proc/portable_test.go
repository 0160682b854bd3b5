//go:build linux || darwin

package proc

import (
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/settle-cm/settle/model"
)

// These tests cover code that Linux and macOS implement separately.

func TestChildOfAnEndedCommandIsFoundByItsSession(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "pid")
	shell := exec.Command("/bin/sh", "-c", `sleep 100 & echo $! >"$0"; wait`, file)
	shell.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := shell.Start(); err != nil {
		t.Fatal(err)
	}
	child := pidIn(t, file)
	stray := model.StrayProcess{Process: Identify(shell.Process.Pid), Tag: "session-test/1.1"}
	earlier := stray
	earlier.Start--
	if p, ok := FindStray(earlier); ok {
		t.Errorf("found %+v for an earlier command with the same pid", p)
	}
	_, _ = shell.Process.Kill(), shell.Wait()
	if p, ok := FindStray(stray); !ok || p.PID != child {
		t.Errorf("found %+v, %v, want pid %d", p, ok, child)
	}
	stray.Boot = "another"
	if p, ok := FindStray(stray); ok {
		t.Errorf("found %+v for a command of another boot", p)
	}
}

func TestShellKeepsQuotedBracesInASubstitution(t *testing.T) {
	t.Parallel()
	if e, err := Run(t.Context(), sh(`echo "$(echo "{a,b}")"`)); err != nil || e.Output != "{a,b}\n" {
		t.Errorf("output %q, error %v", e.Output, err)
	}
}
