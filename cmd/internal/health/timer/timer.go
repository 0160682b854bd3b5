// Package timer finds the timer that has started this process, and asks systemd how a timer is doing.
package timer

import (
	"context"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"time"
)

// Variable marks a run of cron, or of another scheduler that settle cannot recognise.
const Variable = "SETTLE_TIMER"

// The timer that the packages install, and the manifest that it applies.
const (
	Packaged         = "settle.timer"
	PackagedManifest = "/etc/settle/settle.yaml"
)

const suffix = ".timer"

// enabledDirs have the links that enable a unit.
var enabledDirs = []string{"/etc/systemd/system", "/run/systemd/system"}

// FindOwn returns the timer that has started this process, or "". The service of a timer counts also when
// a person has started it, because it does the same then.
func FindOwn() string {
	if name := os.Getenv(Variable); name != "" {
		return name
	}
	if os.Getenv("INVOCATION_ID") == "" { // systemd sets it for each service
		return ""
	}
	if unit := os.Getenv("TRIGGER_UNIT"); strings.HasSuffix(unit, suffix) {
		return unit
	}
	groups, _ := os.ReadFile("/proc/self/cgroup") // without it, the run counts as that of a person
	for line := range strings.Lines(string(groups)) {
		name, isService := strings.CutSuffix(path.Base(strings.TrimSpace(line)), ".service")
		if isService && isInstalled(name+suffix) {
			return name + suffix
		}
	}
	return ""
}

func isInstalled(unit string) bool {
	for _, dir := range append([]string{"/usr/lib/systemd/system", "/lib/systemd/system"}, enabledDirs...) {
		if _, err := os.Stat(filepath.Join(dir, unit)); err == nil {
			return true
		}
	}
	return isEnabled(unit) // the instance of a template has only that link
}

func isEnabled(unit string) bool {
	for _, dir := range enabledDirs {
		targets, _ := filepath.Glob(dir + "/*.wants") // the pattern is valid
		for _, target := range targets {
			if _, err := os.Stat(filepath.Join(target, unit)); err == nil {
				return true
			}
		}
	}
	return false
}

// State is what systemd knows of an enabled timer.
type State struct {
	Service    string
	IsStopped  bool      // the timer will not start the service
	IsRunning  bool      // the service is at work
	HasFailed  bool      // the last run of the service
	HasStarted bool      // the conditions of the service held at the last try
	Tried      time.Time // when systemd last tried to start the service; zero if not since the boot
}

// Ask returns the state of a timer. It returns nil for a timer that is not enabled, and when systemd does not answer.
func Ask(ctx context.Context, unit string) *State {
	if !strings.HasSuffix(unit, suffix) || !isEnabled(unit) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	timer := showUnit(ctx, unit)
	if timer["Unit"] == "" {
		return nil
	}
	service := showUnit(ctx, timer["Unit"])
	tried, _ := time.Parse("Mon 2006-01-02 15:04:05 MST", service["ConditionTimestamp"]) // empty before the first start
	return &State{
		Service: timer["Unit"], IsStopped: timer["ActiveState"] != "active", Tried: tried, HasStarted: service["ConditionResult"] == "yes",
		IsRunning: service["MainPID"] != "0" || service["ActiveState"] == "activating", HasFailed: service["ActiveState"] == "failed",
	}
}

func showUnit(ctx context.Context, unit string) map[string]string {
	cmd := exec.CommandContext(ctx, "systemctl", "show", "--property=Unit,ActiveState,MainPID,ConditionResult,ConditionTimestamp", "--", unit)
	cmd.Env = append(os.Environ(), "TZ=UTC", "LC_ALL=C")
	out, _ := cmd.Output() // the caller misses the properties
	properties := map[string]string{}
	for line := range strings.Lines(string(out)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		properties[name] = value
	}
	return properties
}
