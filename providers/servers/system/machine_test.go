//go:build linux

package system

import (
	"os"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/settle-cm/settle/testdata/machine"
)

func TestMachineRunsSystemdAndLeavesTheHostAlone(t *testing.T) {
	m := machine.Start(t)
	m.Shell(t, "echo changed > /etc/settle-machine-test; test -d /run/systemd/system")
	if _, err := os.Stat("/etc/settle-machine-test"); err == nil {
		t.Error("a file made in the machine is visible outside")
	}
	if out := m.Shell(t, "cat "+m.Write(t, "note", "from outside")); strings.TrimSpace(out) != "from outside" {
		t.Errorf("/share/note holds %q", out)
	}
	if out, code := m.Run(t, "/bin/sh", "-c", "echo no; exit 3"); code != 3 || out != "no\n" {
		t.Errorf("exit %d with output %q, want 3 and no", code, out)
	}
}

// The test only reads the capabilities: a failed attempt to use them would change the host.
func TestMachineCannotSetTheClockOrLoadModules(t *testing.T) {
	const forbidden = 1<<unix.CAP_SYS_TIME | 1<<unix.CAP_SYS_MODULE
	m := machine.Start(t)
	for process, script := range map[string]string{
		"systemd":   "grep ^Cap /proc/1/status",
		"a command": "grep ^Cap /proc/self/status",
		"a service": "systemd-run -q -p Type=oneshot -p StandardOutput=file:/share/sets grep ^Cap /proc/self/status; cat /share/sets",
	} {
		sets := m.Shell(t, script)
		if !strings.Contains(sets, "CapBnd:") {
			t.Errorf("%s shows no bounding set:\n%s", process, sets)
		}
		for line := range strings.Lines(sets) {
			name, digits, _ := strings.Cut(strings.TrimSpace(line), ":\t")
			if set, err := strconv.ParseUint(digits, 16, 64); err != nil || set&forbidden != 0 {
				t.Errorf("%s has %s %s: %v", process, name, digits, err)
			}
		}
	}
}
