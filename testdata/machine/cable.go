//go:build linux

package machine

import (
	"os/exec"
	"strconv"
	"testing"
)

// Connect joins two machines of StartOffline by a pair of devices, which is down. The device has
// the given name in this machine, and is eth0 in the other. The host's network is not changed.
func (m *Machine) Connect(tb testing.TB, device string, other *Machine) {
	tb.Helper()
	if m.net == "" || other.net == "" {
		tb.Fatal("only machines with a network of their own can be connected")
	}
	add := exec.CommandContext(tb.Context(), "nsenter", "-t", strconv.Itoa(m.pid), "--net",
		"ip", "link", "add", device, "type", "veth", "peer", "name", "eth0", "netns", strconv.Itoa(other.pid))
	if out, err := add.CombinedOutput(); err != nil {
		tb.Fatalf("connect %s: %v\n%s", device, err, out)
	}
}
