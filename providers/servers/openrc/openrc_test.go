package openrc

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
)

func TestScriptDeclaresReload(t *testing.T) {
	for script, want := range map[string]bool{
		"extra_started_commands=\"reload rotate\"\n": true,
		"reload() {\n  kill -HUP 1\n}\n":             true,
		"\treload ()\n{\n}\n":                        true,
		"extra_started_commands=\"preload\"\n":       false,
		"# reload is not possible\ncommand=x\n":      false,
		"extra_commands=\"checkconfig\"\n":           false,
	} {
		if got := declaresReload([]byte(script)); got != want {
			t.Errorf("declaresReload(%q) is %v", script, got)
		}
	}
}

func TestServiceHasDiedWhenTheProcessOfItsPIDFileIsGone(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("OpenRC runs on Linux")
	}
	gone := exec.Command("true")
	if err := gone.Run(); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for _, row := range []struct {
		script, file, text string
		want               bool
	}{
		{"pidfile=\"%s/${RC_SVCNAME}.pid\"\n", "x.pid", fmt.Sprint(gone.Process.Pid), true},
		{"  pidfile=%s/$SVCNAME\n", "x", fmt.Sprint(gone.Process.Pid, "\n"), true},
		{"pidfile=%s/alive\n", "alive", fmt.Sprint(os.Getpid()), false},
		{"pidfile=%s/none\n", "other", "1", false},
		{"pidfile=%s/empty\n", "empty", "", false},
		{"command=%s\n", "x", "", false},
	} {
		if err := os.WriteFile(filepath.Join(dir, row.file), []byte(row.text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := hasDied([]byte(fmt.Sprintf(row.script, dir)), "x"); got != row.want {
			t.Errorf("%q with %q in %s: %v", row.script, row.text, row.file, got)
		}
	}
}
