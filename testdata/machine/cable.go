//go:build linux

package machine

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strconv"
	"testing"
)

// Connect links two machines from StartOffline with a veth pair, initially down. The interface is named device in m and
// eth0 in other. The host's network is not changed.
func (m *Machine) Connect(tb testing.TB, device string, other *Machine) {
	tb.Helper()
	if err := m.Join(tb.Context(), device, other); err != nil {
		tb.Fatal(err)
	}
}

// Join is like Connect but returns an error, for use outside tests.
func (m *Machine) Join(ctx context.Context, device string, other *Machine) error {
	if m.net == "" || other.net == "" {
		return errors.New("only machines with a network of their own can be connected")
	}
	add := exec.CommandContext(ctx, "nsenter", "-t", strconv.Itoa(m.pid), "--net",
		"ip", "link", "add", device, "type", "veth", "peer", "name", "eth0", "netns", strconv.Itoa(other.pid))
	if out, err := add.CombinedOutput(); err != nil {
		return fmt.Errorf("connect %s: %w\n%s", device, err, out)
	}
	return nil
}
