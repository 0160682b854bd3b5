// Package timer queries systemd about timers and failed units. Package run calls [FindStartingTimer] to record which timer started
// it, and package examine calls [ReadState] and [ListFailed].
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

// Variable is the environment variable that marks a run as started by cron, or by another scheduler that settle cannot
// detect.
const Variable = "SETTLE_TIMER"

// The timer that settle's OS packages install, and the manifest that it applies.
const (
	Packaged         = "settle.timer"
	PackagedManifest = "/etc/settle/settle.yaml"
)

const suffix = ".timer"

// enabledDirs contain the symlinks that enable systemd units.
var enabledDirs = []string{"/etc/systemd/system", "/run/systemd/system"}

// FindStartingTimer returns the timer that started this process, or "". Starting a timer's service by hand counts too, because the
// service then does the same work.
func FindStartingTimer() string {
	if name := os.Getenv(Variable); name != "" {
		return name
	}
	if os.Getenv("INVOCATION_ID") == "" { // systemd sets it for each service
		return ""
	}
	if unit := os.Getenv("TRIGGER_UNIT"); strings.HasSuffix(unit, suffix) {
		return unit
	}
	groups, _ := os.ReadFile("/proc/self/cgroup") // on error, the run counts as manual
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
	return isEnabled(unit) // an instance of a template unit has only its enabling symlink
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

// State is systemd's view of an enabled timer and its service.
type State struct {
	Service    string
	IsStopped  bool      // the timer will not start the service
	IsRunning  bool      // the service is running now
	HasFailed  bool      // the service's last run failed
	HasStarted bool      // the service's start conditions were met at the last attempt
	Tried      time.Time // last attempt to start the service; zero if none since boot
}

// ReadState returns the state of a timer, or nil if the timer is not enabled or systemd does not respond.
func ReadState(ctx context.Context, unit string) *State {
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
	out, _ := cmd.Output() // on error, the properties are missing
	properties := map[string]string{}
	for line := range strings.Lines(string(out)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		properties[name] = value
	}
	return properties
}
