//go:build linux

package service_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// generator does what Ubuntu's sshd-socket-generator does with Port. It gives port 2201 an address that the machine lacks.
const generator = `mkdir -p /etc/systemd/system-generators; cd /etc/systemd/system-generators
cat >sshd <<'G'
#!/bin/sh
mkdir -p "$1/ssh.socket.d"
printf '[Socket]\nListenStream=\nListenStream=127.0.0.1:%s\n' "$(sed -n 's/^Port //p' /etc/ssh/sshd_config | grep . || echo 22)" >"$1/ssh.socket.d/addresses.conf"
sed -i 's/127.0.0.1:2201/192.0.2.1:2201/' "$1/ssh.socket.d/addresses.conf"
G
chmod 755 sshd`

// A refresh covers the socket also in an undo, and with ensure: any while sshd is stopped. Once a reload has moved Debian's sshd to the ports of its
// configuration, the property refresh decides: a reload keeps these ports, and a restart returns to those of the socket. On Ubuntu, dropping the last
// Port without a refresh is undone too. Any other Port on which nothing listens is a warning.
func TestSSHDBehindItsSocket(t *testing.T) {
	t.Parallel()
	h := &host{Machine: machine.StartOffline(t), t: t}
	h.Install(t, "openssh-server")
	h.Shell(t, `cd /etc/systemd/system; mkdir ssh.socket.d
printf '[Socket]\nListenStream=\nListenStream=127.0.0.1:22\n' >ssh.socket.d/00-loopback.conf
printf '[Socket]\nListenStream=127.0.0.1:8099\n' >other.socket; printf '[Service]\nExecStart=/bin/true\n' >other.service
printf 'ListenAddress 127.0.0.1\nPort 22\n' >/etc/ssh/sshd_config
systemctl -q disable --now ssh.service; systemctl -q enable --now ssh.socket; systemctl start other.socket ssh.service`)

	const reloads, idles = "refresh: reload, steady: 0", "ensure: any, steady: 0"
	h.changeSSHD("apply", "Port 2222", reloads, outcome{1, "22", "the change of port 2222 has no effect"})
	h.changeSSHD("apply", "Port 2222", reloads, outcome{1, "22", "nothing listens on port 2222"}) // the owed refresh changes no port
	h.changeSSHD("apply", "Port  22", reloads, outcome{0, "22", "restarted sshd"})                // a reload would end Debian's
	h.expect("ssh", "ActiveState", "active")
	// After this reload, systemd alone holds the port of the socket.
	h.sh(`sed -i 's/^Port.*/Port 2222/' /etc/ssh/sshd_config; systemctl reload ssh; timeout 60 sh -c 'until ss -Hltn | grep :2222; do :; done'`)
	h.changeSSHD("apply", "Port 22", reloads, outcome{0, "22", "restarted ssh.socket"})

	h.Shell(t, generator+"; sed -i 's/^Port.*/Port 22/' /etc/ssh/sshd_config")
	h.changeSSHD("apply", "Port 2222", reloads, outcome{0, "2222", "restarted ssh.socket"})
	h.changeSSHD("undo --yes", "Port 2222", reloads, outcome{0, "22", "restarted ssh.socket"})

	h.sh("systemctl -q add-requires ssh.service ssh.socket; systemctl stop ssh.service") // as Ubuntu boots
	h.changeSSHD("apply --again --undo auto", "Port 2200", idles, outcome{0, "2200", "restarted ssh.socket"})
	h.changeSSHD("undo --yes", "Port 2200", idles, outcome{0, "22", "restarted ssh.socket"})
	h.expect("ssh", "ActiveState", "inactive")
	const runtime = "name: runtime\nundo: manual\nresources: [file: [/run/sshd: {ensure: directory}]]\n"
	h.manifest("apply", runtime)
	if out, code := h.manifest("undo --yes", runtime); code != 1 || !strings.Contains(out, "sshd takes no login without it") {
		t.Errorf("the undo of /run/sshd exits %d:\n%s", code, out)
	}
	h.sh("rmdir /run/sshd")
	h.changeSSHD("apply --again --undo auto", "Port 2202", "", outcome{1, "22", "nothing listens on port 2202"})
	h.sh("grep -x 'Port 22' /etc/ssh/sshd_config")
	h.changeSSHD("apply --again --undo auto --only line#port", "Port 2203", idles, outcome{0, "22", " owed"})
	h.sh("systemctl daemon-reload; ss -Hltn | grep ':22 '")
	h.changeSSHD("apply --undo auto", "Port 2203", idles, outcome{0, "2203", "restarted ssh.socket"})
	h.changeSSHD("apply --undo auto", "PrintMotd no", "", outcome{1, "2203", "nothing listens on port 22:"})
	h.changeSSHD("apply", "Port 22", idles, outcome{0, "22", "restarted ssh.socket"})
	h.sh("systemctl stop ssh.service")
	h.changeSSHD("apply --undo auto", "Port 2201", idles, outcome{1, "22", "ssh.socket has failed"})
	h.changeSSHD("apply", "Port x", idles, outcome{1, "22", "sshd refuses its configuration"})
	h.changeSSHD("undo --yes", "Port x", idles, outcome{0, "22", "undone"})
	h.changeSSHD("apply --again", "Port 8099", idles, outcome{1, "22", "another program listens on port 8099"})
	h.sh("systemctl stop ssh.service")
	h.changeSSHD("apply", "Port 8099", idles, outcome{1, "22", "another program listens on port 8099"}) // owed, and with a daemon-reload
	h.changeSSHD("apply --again", "Port x", reloads, outcome{1, "22", "sshd refuses its configuration"})
	h.changeSSHD("apply --again", "Port 2222", reloads, outcome{0, "2222", "restarted ssh.socket"})
}

// outcome is what a run has to leave.
type outcome struct {
	code        int
	ports, text string
}

// changeSSHD runs settle with a line for Port, and compares its answer and the ports that listen afterwards.
// Without properties for the service, a command that cannot be undone has systemd load its units in place of a refresh.
func (h *host) changeSSHD(command, line, service string, want outcome) {
	h.t.Helper()
	notify := "service#ssh"
	if service == "" {
		notify, service = "exec#load", "ensure: any"
	}
	out, got := h.manifest(command, fmt.Sprintf(`name: sshd
undo: manual
resources:
  - line: [port: {path: /etc/ssh/sshd_config, line: %s, match: '^Port ', notify: %s}]
  - service: [ssh: {%s}]
  - exec: [load: {command: systemctl daemon-reload, refreshonly: true}]
`, line, notify, service))
	listen := h.sh(`ss -Hltn | sed -n 's/.* 127.0.0.1:\([0-9]*\) .*/\1/p' | grep -vx 8099 || true`)
	if got != want.code || listen != want.ports || !strings.Contains(out, want.text) {
		h.t.Fatalf("%s with %s exits %d and leaves the ports %q, want %+v:\n%s", command, line, got, listen, want, out)
	}
}
