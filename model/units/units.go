// Package units holds the vocabulary of service managers: the state of a unit in
// systemd's words, to which the other managers map theirs. It is pure.
package units

import (
	"fmt"
	"strings"
	"time"
)

// Unit is the state of one unit as its service manager reports it.
type Unit struct {
	Name        string        // the name that was asked for
	ID          string        // the primary name: of an alias, the unit behind it
	Load        string        // LoadState: loaded, not-found, masked, bad-setting, error
	Active      string        // ActiveState: active, reloading, inactive, failed, activating, deactivating …
	Sub         string        // SubState, such as running, exited or auto-restart
	File        string        // UnitFileState, "" where there is no unit file
	Hidden      string        // of a masked unit: File as it is without the mask
	Fragment    string        // path of the unit file, "" without one
	Modified    time.Time     // the latest of the unit file and its drop-ins
	Linked      string        // the file elsewhere that Fragment links to (`systemctl link`), "" for a file in its place
	Result      string        // success, or how the unit failed
	ExitStatus  int           // of the main process
	Restarts    int           // automatic restarts so far
	Up          time.Duration // since it became active
	Invocation  string        // id of the current or last activation
	Transient   bool          // a oneshot without RemainAfterExit: never active once it is done
	Stale       bool          // a file of the unit changed since the manager loaded it
	IsOneshot   bool
	IsTriggered bool // a socket, a timer or a path starts it when it is needed
	CanReload   bool
	CanStart    bool // false for a unit that refuses a manual start
	PID         int  // of the main process; 0 without one

	// These are lists, separated by spaces.
	Triggers string // the units that start it when it is needed
	Sockets  string // the sockets among them that listen or start at boot, if the manager was asked for those
	Listen   string // of a socket: its addresses as the manager has loaded them, each followed by its type
	Parts    string // of a oneshot: the units that it wants or requires, and that are PartOf it

	Activates  string // for a socket, a timer or a path: the unit that it starts
	Dependents string // the units that stop when it stops
}

// Respawning is the Sub of a service whose program has ended, and that OpenRC is about to start again.
const Respawning = "respawning"

// suffixes are the kinds of units.
var suffixes = []string{
	".service", ".socket", ".timer", ".mount", ".automount", ".swap", ".target", ".path", ".slice", ".scope", ".device",
}

// Suffix returns the suffix of a unit name that is a kind of unit, else "".
func Suffix(name string) string {
	for _, suffix := range suffixes {
		if strings.HasSuffix(name, suffix) {
			return suffix
		}
	}
	return ""
}

// FullName returns the name of a unit with its suffix: nginx is nginx.service.
func FullName(name string) string {
	if Suffix(name) == "" {
		return name + ".service"
	}
	return name
}

// Template returns the template of an instance, such as app@.service of
// app@blue.service, or "" for a unit that is no instance.
func Template(name string) string {
	base, _, ok := strings.Cut(name, "@")
	if !ok {
		return ""
	}
	return base + "@" + Suffix(name)
}

// IsRunning reports whether the unit counts as running.
func (u Unit) IsRunning() bool {
	return u.Active == "active" || u.Active == "reloading" || u.Active == "refreshing"
}

// IsMasked reports whether nothing can start the unit. Load is not asked: it keeps
// the word that was true when the manager loaded the unit.
func (u Unit) IsMasked() bool { return strings.HasPrefix(u.File, "masked") }

// State describes the unit in the manager's words, such as "active (running)".
func (u Unit) State() string {
	if u.Sub == "" || u.Sub == u.Active {
		return u.Active
	}
	return u.Active + " (" + u.Sub + ")"
}

// WhyNotRunning says why a unit does not count as running.
func (u Unit) WhyNotRunning() string {
	switch {
	case u.Sub == "auto-restart" && u.Restarts == 0:
		return "failed, and systemd is about to restart it"
	case u.Sub == "auto-restart":
		return fmt.Sprintf("restarts again and again (NRestarts %d)", u.Restarts)
	case u.Sub == Respawning:
		return "its program has ended, and supervise-daemon is about to restart it"
	case u.Active == "activating":
		return "is starting"
	case u.Active == "failed" && u.ExitStatus != 0:
		return fmt.Sprintf("failed (%s, status %d)", u.Result, u.ExitStatus)
	case u.Active == "failed" && u.Result != "" && u.Result != "success":
		return "failed (" + u.Result + ")"
	}
	return u.Active
}

// Differs reports whether something happened to a unit between two looks at it.
func (u Unit) Differs(before Unit) bool {
	return u.Active != before.Active || u.Sub != before.Sub || u.File != before.File || u.Load != before.Load ||
		u.Invocation != before.Invocation || u.Restarts > before.Restarts
}
