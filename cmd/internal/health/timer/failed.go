package timer

import (
	"context"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// ListFailed returns the failed systemd units that are in declared, or are triggered by a unit in declared. It returns nil
// if systemd does not respond.
func ListFailed(ctx context.Context, declared []string) (failed []string) {
	if _, err := os.Stat("/run/systemd/system"); err != nil || len(declared) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	out, _ := exec.CommandContext(ctx, "systemctl", "show", "--state=failed", "--property=Id,Names,TriggeredBy", "*").Output()
	for paragraph := range strings.SplitSeq(string(out), "\n\n") {
		id, isDeclared := "", false
		for line := range strings.Lines(paragraph) {
			name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
			if name == "Id" {
				id = value
			}
			isDeclared = isDeclared || slices.ContainsFunc(strings.Fields(value), func(unit string) bool { return slices.Contains(declared, unit) })
		}
		if isDeclared {
			failed = append(failed, id)
		}
	}
	slices.Sort(failed)
	return failed
}
