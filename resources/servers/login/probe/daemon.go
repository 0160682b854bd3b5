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
	"github.com/settle-cm/settle/providers/servers/system"
)

// door is an address and port on which sshd listens.
type door struct {
	at      netip.AddrPort
	options []string // sshd's command-line options that affect its configuration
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

// daemon describes the host's ssh server.
type daemon struct {
	doors     []door
	nextDoors []door // addresses after a restart; nil unless a current address would close
}

// findDaemon finds where sshd listens. It returns a refusal if sshd is not listening, or would not after a reboot; in the
// second case it also returns the daemon.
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
		_ = os.Mkdir("/run/sshd", 0o755) // systemd creates it on the first connection; if this fails, sshd reports it
	}
	for _, at := range units.sockets {
		d.doors = addDoor(d.doors, door{at: at})
	}
	switch {
	case len(d.doors) == 0:
		return nil, refusal("sshd does not listen")
	case units.isKnown && !units.isEnabled:
		return d, refusal("sshd does not start at boot")
	case len(units.sockets) > 0: // socket activation: sshd_config does not determine the addresses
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
		s, err := readSettings(ctx, append([]string{"-C", fmt.Sprint("lport=", present.at.Port())}, present.options...)) // lport is required by Match LocalPort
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

// awaitDoors waits briefly for a started sshd to listen, since a reload closes its sockets for a moment.
func awaitDoors(ctx context.Context, isStarted bool) []door {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	for {
		if doors := listDoors(); len(doors) > 0 || !isStarted {
			return doors
		}
		if model.Sleep(ctx, 50*time.Millisecond) != nil {
			return nil
		}
	}
}

// listDoors returns the addresses on which sshd processes listen, ignoring those in containers.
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

// parseTitle extracts the command-line options from an sshd process title. Session processes, which listen only for port
// forwarding, do not count as listeners.
func parseTitle(title string) (options []string, isListener bool) {
	found := listenerTitle().FindStringSubmatch(strings.ReplaceAll(title, "\x00", " "))
	if found == nil {
		return nil, false
	}
	for _, option := range strings.Split(found[1], " -")[1:] { // the title has no quoting
		switch option = strings.TrimSpace(option); {
		case option == "4", option == "6":
			options = append(options, "-"+option)
		case len(option) > 1 && strings.Contains("fhop", option[:1]):
			options = append(options, "-"+option[:1], strings.TrimSpace(option[1:]))
		}
	}
	return options, true
}

// unitState is the state of sshd's systemd units.
type unitState struct {
	isKnown, isEnabled bool
	isStarted          bool // the service unit is active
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

// parseUnits parses the output of systemctl show, in which services must precede their sockets.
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

// parseUnit returns a unit's properties, joining repeated ones such as Listen with spaces.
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
