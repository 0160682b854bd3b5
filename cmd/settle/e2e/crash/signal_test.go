//go:build linux

package crash

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/settle-cm/settle/model"
)

// A signal ends settle with a report for programs, also before it has read its command line.
func TestASignalBeforeTheCommandLeavesAReport(t *testing.T) {
	if !hasStrace() {
		t.Skip("strace sends the signal at the right moment")
	}
	t.Parallel()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "settle.yaml"), []byte("name: early\nresources: [{exec: [{a: {command: touch ran}}]}]\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{
		"/proc/stat",  // which a package reads while it is initialised
		"settle.yaml", // which the command reads
	} {
		cmd := exec.Command("strace", "-f", "-qq", "-o", "/dev/null", "-P", path, "-e", "trace=openat", "-e", "inject=openat:signal=TERM:when=1",
			"settle", "apply", "-o", "json", "--state-dir", filepath.Join(dir, "state"))
		cmd.Dir = dir
		out, _ := cmd.Output() // it fails with the signal
		var report model.Report
		if err := json.Unmarshal(out, &report); err != nil || report.ExitCode != 143 || cmd.ProcessState.ExitCode() != 143 {
			t.Errorf("TERM at %s: exit %d, %v\n%s", path, cmd.ProcessState.ExitCode(), err, out)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "ran")); err == nil {
		t.Error("the command ran")
	}
}
