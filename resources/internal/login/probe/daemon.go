package probe

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/system"
)

// door is an address on which an sshd listens.
type door struct {
	at      netip.AddrPort
	options []string // of its command line, as far as they configure it
}

func addDoor(doors []door, d door) []door {
	if hasDoor(doors, d.at) {
		return doors
	}
	return append(doors, d)
}

func hasDoor(doors []door, at netip.AddrPort) bool {
	return slices.ContainsFunc(doors, func(d door) bool { return d.at == at })
}

// daemon is the ssh server of the machine.
type daemon struct {
	doors     []door
	nextDoors []door // those after its next start; nil unless one of doors closes then
}

// findDaemon refuses an sshd that does not listen now, or would not after a boot. If it listens, it is returned all the same.
func findDaemon(ctx context.Context) (*daemon, error) {
	switch {
	case runtime.GOOS != "linux":
		return nil, errors.New("the test needs Linux")
	case !isInstalled("sshd") && isInstalled("dropbear"):
		return nil, errors.New("the test needs the sshd of OpenSSH")
	case !isInstalled("sshd"):
		return nil, refusal("sshd is not installed")
	}
	units, err := readUnits(ctx)
	if err != nil {
		return nil, err
	}
	d := &daemon{doors: awaitDoors(ctx, units.isStarted)}
	if len(d.doors) == 0 && len(units.sockets) > 0 {
		_ = os.Mkdir("/run/sshd", 0o755) // systemd makes it for the first connection; sshd reports its absence
	}
	for _, at := range units.sockets {
		d.doors = addDoor(d.doors, door{at: at})
	}
	switch {
	case len(d.doors) == 0:
		return nil, refusal("sshd does not listen")
	case units.isKnown && !units.isEnabled:
		return d, refusal("sshd does not start at boot")
	case len(units.sockets) > 0: // the files of sshd do not say where it listens
		return d, nil
	}
	return d, d.readNextDoors(ctx)
}

func (d *daemon) readNextDoors(ctx context.Context) error {
	var next []door
	for _, present := range d.doors {
		if hasDoor(next, present.at) {
			continue
		}
		s, err := readSettings(ctx, append([]string{"-C", fmt.Sprint("lport=", present.at.Port())}, present.options...)) // Match LocalPort needs it
		if err != nil {
			return err
		}
		for _, text := range s.ListWords("listenaddress") {
			if at, err := netip.ParseAddrPort(text); err == nil {
				next = addDoor(next, door{at, present.options})
			}
		}
	}
	if slices.ContainsFunc(d.doors, func(present door) bool { return !hasDoor(next, present.at) }) {
		d.nextDoors = next
	}
	return nil
}

// awaitDoors gives a started sshd some time to listen. A reload closes its sockets for a moment.
func awaitDoors(ctx context.Context, isStarted bool) []door {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	for {
		if doors := listDoors(); len(doors) > 0 || !isStarted {
			return doors
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// listDoors returns where the processes of sshd listen. Those of containers are no way into the machine.
func listDoors() (doors []door) {
	own, _ := os.Readlink("/proc/self/ns/pid")
	processes, _ := filepath.Glob("/proc/[0-9]*") // the pattern is valid
	for _, dir := range processes {
		if name, _ := os.ReadFile(dir + "/comm"); string(name) != "sshd\n" {
			continue
		}
		title, _ := os.ReadFile(dir + "/cmdline") // the process may have ended
		options, isListener := parseTitle(string(title))
		if space, _ := os.Readlink(dir + "/ns/pid"); !isListener || space != own {
			continue
		}
		pid, _ := strconv.Atoi(filepath.Base(dir))
		for at, isHeld := range system.ListListeners(pid) {
			if isHeld {
				doors = addDoor(doors, door{at, options})
			}
		}
	}
	slices.SortFunc(doors, func(a, b door) int { return a.at.Compare(b.at) })
	return doors
}

var listenerTitle = model.Pattern(`^(?:sshd: )?/\S*sshd\b(.*?)(?: \[listener\].*)?$`)

// parseTitle returns the options in the title of a process. That of a session, which only forwards ports, is no listener.
func parseTitle(title string) (options []string, isListener bool) {
	found := listenerTitle().FindStringSubmatch(strings.ReplaceAll(title, "\x00", " "))
	if found == nil {
		return nil, false
	}
	for _, option := range strings.Split(found[1], " -")[1:] { // the title has lost the quotes
		switch option = strings.TrimSpace(option); {
		case option == "4", option == "6":
			options = append(options, "-"+option)
		case len(option) > 1 && strings.Contains("fhop", option[:1]):
			options = append(options, "-"+option[:1], strings.TrimSpace(option[1:]))
		}
	}
	return options, true
}

// unitState is what systemd says of sshd.
type unitState struct {
	isKnown, isEnabled bool
	isStarted          bool // the service
	sockets            []netip.AddrPort
}

func readUnits(ctx context.Context) (unitState, error) {
	if !exists("/run/systemd/system") {
		return unitState{}, nil
	}
	shown, err := run(ctx, "", "systemctl", "show", "--property=Id,LoadState,ActiveState,UnitFileState,Listen,BindIPv6Only,Triggers",
		"ssh.service", "sshd.service", "ssh.socket", "sshd.socket")
	return parseUnits(shown), err
}

// parseUnits needs the services before their sockets.
func parseUnits(shown string) (state unitState) {
	isUnusable := map[string]bool{}
	for block := range strings.SplitSeq(strings.TrimSpace(shown), "\n\n") {
		unit := parseUnit(block)
		id, load, isActive := unit["Id"], unit["LoadState"], slices.Contains([]string{"active", "reloading"}, unit["ActiveState"])
		isUnusable[id] = load != "loaded"
		state.isKnown = state.isKnown || load != "not-found"
		if isUnusable[id] || isUnusable[unit["Triggers"]] {
			continue
		}
		state.isEnabled = state.isEnabled || unit["UnitFileState"] != "disabled"
		switch {
		case !isActive:
		case strings.HasSuffix(id, ".service"):
			state.isStarted = true
		default:
			state.sockets = append(state.sockets, listSockets(unit)...)
		}
	}
	return state
}

// parseUnit returns the properties of a unit. Listen has a line for each address.
func parseUnit(shown string) map[string]string {
	unit := map[string]string{}
	for line := range strings.Lines(shown) {
		name, value, _ := strings.Cut(line, "=")
		unit[name] = strings.TrimSpace(unit[name] + " " + value)
	}
	return unit
}

func listSockets(unit map[string]string) (sockets []netip.AddrPort) {
	for word := range strings.FieldsSeq(unit["Listen"]) {
		at, err := netip.ParseAddrPort(word)
		if err != nil {
			continue
		}
		sockets = append(sockets, at)
		if at.Addr() == netip.IPv6Unspecified() && unit["BindIPv6Only"] != "ipv6-only" {
			sockets = append(sockets, netip.AddrPortFrom(netip.IPv4Unspecified(), at.Port()))
		}
	}
	return sockets
}
