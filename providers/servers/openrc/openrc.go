// Package openrc reads and changes services of the OpenRC service manager by
// running rc-service and rc-update. It reads exit codes and files only: the text
// of these programs is for people and changes between versions.
package openrc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

// statuses maps exit codes of `rc-service NAME status` to ActiveState and SubState.
// From 3 on they are openrc-run's own. 1 and 2 come from LSB scripts, whose program
// died and left its pid file or its lock.
var statuses = map[int][2]string{
	0:  {"active", "started"},
	1:  {"failed", "crashed"},
	2:  {"failed", "crashed"},
	3:  {"inactive", "stopped"},
	4:  {"deactivating", "stopping"},
	8:  {"activating", "starting"},
	16: {"activating", "inactive"},
	32: {"failed", "crashed"},
	64: {"failed", unsupervised},
}

// Manager runs rc-service and rc-update.
type Manager struct {
	Run     func(context.Context, model.Command) (model.Exit, error)
	Command func(argv []string, extra ...string) model.Command
}

// IsBooted reports whether OpenRC manages this machine.
func IsBooted() bool {
	_, err := os.Stat("/run/openrc/softlevel")
	return err == nil
}

// Names returns the names of all services.
func Names() []string {
	entries, _ := os.ReadDir("/etc/init.d") // without the directory there are no services
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name()
	}
	return names
}

// Show returns the state of every named service, in the order of names. Where OpenRC
// does not run, only the files are known, and no process starts.
func (m Manager) Show(ctx context.Context, timeout time.Duration, names ...string) ([]units.Unit, error) {
	list := make([]units.Unit, len(names))
	for i, name := range names {
		u, err := m.show(ctx, timeout, name)
		if err != nil {
			return nil, err
		}
		list[i] = u
	}
	return list, nil
}

func (m Manager) show(ctx context.Context, timeout time.Duration, name string) (units.Unit, error) {
	u := units.Unit{Name: name, ID: name, Load: "not-found", Active: "inactive", Sub: "stopped", CanStart: true}
	script := filepath.Join("/etc/init.d", name)
	text, err := os.ReadFile(script)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return u, nil
	case err != nil:
		return u, fmt.Errorf("read service script: %w", err)
	}
	u.Load, u.Fragment, u.CanReload, u.File = "loaded", script, declaresReload(text), "disabled"
	if len(findRunlevels(name)) > 0 {
		u.File = "enabled"
	}
	if !IsBooted() {
		return u, nil
	}
	exit, err := m.run(ctx, timeout, "rc-service", "-q", name, "status")
	if err != nil {
		return u, fmt.Errorf("rc-service %s status: %w", name, err)
	}
	state, ok := statuses[exit.Code]
	if !ok || exit.Signal != "" {
		return u, fmt.Errorf("rc-service %s status: unexpected %s", name, exit)
	}
	if exit.Code == 0 && hasDied(text, name) {
		state = statuses[32]
	}
	u.Active, u.Sub = state[0], state[1]
	readSupervised(&u)
	if u.Active == "failed" {
		u.Result = u.Sub
	}
	// OpenRC makes this link at every start.
	if info, err := os.Lstat(filepath.Join("/run/openrc/started", name)); err == nil {
		u.Invocation, u.Up = info.ModTime().String(), cmp.Or(u.Up, time.Since(info.ModTime()))
		if exit.Code == 1 && !setsStatus(text) && !hasDied(text, name) { // a start or a stop then fails with the cause
			u.Active, u.Sub, u.Result = "unknown", "its script fails", ""
		}
	}
	return u, nil
}

// findRunlevels returns the runlevels of a boot that have the service. A distribution
// puts its own services into the earlier ones.
func findRunlevels(name string) []string {
	var found []string
	for _, level := range []string{"sysinit", "boot", "default"} {
		if _, err := os.Lstat(filepath.Join("/etc/runlevels", level, name)); err == nil {
			found = append(found, level)
		}
	}
	return found
}

var reloadCommand = model.Pattern(`(?m)^\s*(extra_started_commands=.*\breload\b|reload\s*\(\))`)

// declaresReload reports whether a service script has a reload command.
func declaresReload(script []byte) bool { return reloadCommand().Match(script) }

var statusFunction = model.Pattern(`(?m)^\s*status\s*\(\)`)

// setsStatus reports whether a service script chooses the exit code of status itself. Otherwise 1
// is an error of openrc-run, such as a missing file of required_files, and the program may run.
func setsStatus(script []byte) bool {
	first, _, _ := strings.Cut(string(script), "\n")
	return !strings.Contains(first, "openrc-run") || statusFunction().Match(script)
}

var (
	pidFile     = model.Pattern(`(?m)^\s*pidfile=["']?([^"'\s]+)`)
	serviceName = model.Pattern(`\$(RC_)?SVCNAME\b|\$\{(RC_)?SVCNAME\}`)
)

// hasDied reports whether the process in the pid file of a service script is gone. OpenRC
// knows that only of what its own start-stop-daemon started: Debian has another one.
func hasDied(script []byte, name string) bool {
	found := pidFile().FindSubmatch(script)
	if found == nil {
		return false
	}
	text, err := os.ReadFile(serviceName().ReplaceAllLiteralString(string(found[1]), name))
	if err != nil {
		return false
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	if err != nil {
		return false
	}
	return isGone(pid)
}

// Do takes one step (start, stop, restart, reload, enable, disable, reset-failed) and
// returns the output. OpenRC reads its scripts at every call, so there is nothing to do
// for daemon-reload.
func (m Manager) Do(ctx context.Context, stage model.Stage, timeout time.Duration, verb, name string) (string, error) {
	m.Run = stage.Record(m.Run)
	switch verb {
	case "daemon-reload":
		return "", nil
	case "enable":
		return m.act(ctx, timeout, "rc-update", "-q", "add", name, "default")
	case "disable":
		return m.act(ctx, timeout, append([]string{"rc-update", "-q", "del", name}, findRunlevels(name)...)...)
	case "reset-failed":
		return "", nil
	case "start", "restart", "stop":
		return m.changeState(ctx, timeout, verb, name)
	case "reload":
		return m.act(ctx, timeout, "rc-service", name, verb)
	}
	return "", fmt.Errorf("openrc has no %s", verb)
}

// changeState starts, restarts or stops a service. OpenRC counts one whose process was killed as
// started, and fails to stop it: zap makes it forget that.
func (m Manager) changeState(ctx context.Context, timeout time.Duration, verb, name string) (string, error) {
	u, err := m.show(ctx, timeout, name)
	if err != nil {
		return "", err
	}
	switch {
	case u.Active == unsupervised:
		return "", refuseOrphan(name)
	case verb == "stop":
	case u.Sub == units.Respawning: // start does nothing while the supervisor runs
		verb = "restart"
	case u.Active == "failed":
		if text, err := m.act(ctx, timeout, "rc-service", name, "zap"); err != nil {
			return text, err
		}
		verb = "start"
	}
	return m.act(ctx, timeout, "rc-service", name, verb)
}

func (m Manager) act(ctx context.Context, timeout time.Duration, argv ...string) (string, error) {
	exit, err := m.run(ctx, timeout, argv...)
	switch {
	case err != nil:
		return exit.Output, err
	case exit.Code != 0 || exit.Signal != "":
		return exit.Output, fmt.Errorf("%s: %s", exit, lastLine(exit.Output))
	}
	return exit.Output, nil
}

func (m Manager) run(ctx context.Context, timeout time.Duration, argv ...string) (model.Exit, error) {
	c := m.Command(argv)
	c.Timeout = timeout
	return m.Run(ctx, c)
}

// lastLine returns the last line of output without OpenRC's " * " marker.
func lastLine(output string) string {
	line := strings.TrimLeft(model.LastLine(output), " *")
	if line == "" {
		return "no reason was given"
	}
	return line
}
