//go:build linux

package service_test

import (
	"net"
	"strconv"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/loopback"
)

// settle warns when a socket could start a service that is declared as stopped.
func (h *host) testSockets() {
	// The service requires its socket, so systemd lists that as a trigger also while it is stopped.
	h.sh(`cd /etc/systemd/system
printf '[Unit]\nRequires=door.socket\n[Service]\nExecStart=/bin/sleep 1000\n[Install]\nWantedBy=multi-user.target\n' >porter.service
printf '[Socket]\nListenStream=/run/door.sock\nService=porter.service\n[Install]\nWantedBy=elder.service\n' >door.socket
systemctl daemon-reload; systemctl -q enable --now porter`)
	const told = "door.socket starts porter.service on demand"
	expect := func(command, services string, code int, isTold bool) {
		h.t.Helper()
		out, got := h.manifest(command+" --strict", "name: sockets\nresources: [service: ["+services+"]]\n")
		if got != code || strings.Contains(out, told) != isTold {
			h.t.Errorf("%s of %s exits %d, want %d; the socket should be named: %t\n%s", command, services, got, code, isTold, out)
		}
	}
	expect("apply", "porter: {}", 0, false)
	expect("plan", "porter: {ensure: stopped}", 0, true)
	expect("apply", "porter: {ensure: any, enable: false}", 1, true)
	expect("apply", "porter: {ensure: stopped}", 1, true)
	expect("apply", "porter: {ensure: stopped}, door.socket: {}", 0, false)

	stopLogging := h.logCalls()
	h.sh("rm -f /root/calls")
	expect("apply", "porter: {ensure: stopped}", 1, true)
	if calls := h.sh("cat /root/calls"); calls != "show" {
		h.t.Errorf("systemctl was called for\n%s", calls)
	}
	stopLogging()

	h.sh("systemctl stop door.socket")
	expect("apply", "porter: {ensure: stopped}", 0, false)
	h.sh("systemctl -q enable door.socket")
	expect("apply", "porter: {ensure: stopped}", 1, true)
}

// The units are built as rsyslog's are: a message reaches the socket while the service stops.
func (h *host) testAliasBehindSocket() {
	h.sh(`cd /etc/systemd/system
printf '[Socket]\nListenFIFO=/run/inbox\n' >inbox.socket
printf '[Unit]\nRequires=inbox.socket\n[Service]\nExecStart=/bin/sleep 1000\nExecStopPost=/bin/sh -c "echo stopped 1<>/run/inbox"
[Install]\nWantedBy=multi-user.target\nAlias=inbox.service\n' >/usr/lib/systemd/system/reader.service
systemctl -q enable --now reader`)
	const manifest = "name: reader\nresources: [service: [reader: {ensure: stopped, enable: false, steady: 0}]]\n"
	for _, command := range []string{"plan --strict", "apply --strict", "apply --strict --detailed-exitcode"} {
		if out, code := h.manifest(command, manifest); code != 0 {
			h.t.Errorf("%s exits %d:\n%s", command, code, out)
		}
	}
	h.expect("reader", "ActiveState", "inactive")
	if out, code := h.manifest("undo --yes", manifest); code != 0 {
		h.t.Errorf("undo exits %d:\n%s", code, out)
	}
	h.expect("reader", "ActiveState", "active")
	h.expect("inbox.socket", "ActiveState", "active")
}

// The service does not require its socket, so systemd does not restart the two together.
func (h *host) testChangedSocket() {
	h.sh(`cd /etc/systemd/system
printf '[Service]\nExecStart=/bin/sleep 1000\n' >clerk.service
printf '[Unit]\nRequires=clerk.service\n[Service]\nExecStart=/bin/sleep 1000\n' >customer.service
printf '[Socket]\nListenStream=/run/desk.sock\nService=clerk.service\n' >desk.socket
systemctl daemon-reload; systemctl start desk.socket; systemctl start customer`)
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		h.t.Fatal(err)
	}
	defer taken.Close()
	for _, c := range []struct {
		name, address, state string
		code                 int
	}{
		{"a new address", "127.0.0.1:" + strconv.Itoa(loopback.Port(h.t.(*testing.T))), "active", 0},
		{"a taken port leaves the service running", taken.Addr().String(), "inactive", 1},
		{"an address of another machine leaves the service running", "192.0.2.1:80", "inactive", 1},
		{"the stopped socket starts", "/run/desk.sock", "active", 0},
	} {
		const showPID = "systemctl show -p MainPID clerk"
		before := h.sh(showPID)
		text := `name: desk
resources:
  - file: [desk: {path: /etc/systemd/system/desk.socket, content: "[Socket]\nService=clerk.service\nListenStream=` + c.address + `\n"}]
  - service: [desk.socket: {subscribe: file#desk, steady: 0}]
`
		const restarts = "that restarts clerk.service, customer.service"
		plan, _ := h.manifest("plan", text)
		out, code := h.manifest("apply", text)
		if !strings.Contains(plan, restarts) || code == 0 && !strings.Contains(out, restarts) {
			h.t.Errorf("%s: the restarts are not named:\n%s\n%s", c.name, plan, out)
		}
		if isRestarted := h.sh(showPID) != before; code != c.code || isRestarted != (c.code == 0) {
			h.t.Errorf("%s: exit %d, the service was restarted: %t\n%s", c.name, code, isRestarted, out)
		}
		h.expect("desk.socket", "ActiveState", c.state)
		h.expect("clerk", "ActiveState", "active")
		h.expect("customer", "ActiveState", "active")
	}
}
