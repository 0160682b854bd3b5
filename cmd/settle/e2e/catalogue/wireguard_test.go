//go:build linux

package catalogue_test

import (
	"strings"
	"testing"
)

// revertTwoCommits takes back two edits that were committed, because a host that pulls refuses uncommitted edits.
const revertTwoCommits = "git revert --no-edit HEAD HEAD^; git push -q origin HEAD:deployed\n"

func (p pair) testWireguard(t *testing.T) {
	p.db1.Shell(t, "mkdir /srv/www; echo database >/srv/www/index.html; busybox httpd -p 6379 -h /srv/www >/dev/null 2>&1")
	const query = "timeout 60 busybox wget -qO- 10.8.0.2:6379\n"
	p.expect(t, query, 0, "database")
	for _, key := range []string{p.Shell(t, "cat /etc/wireguard/mesh.key"), p.db1.Shell(t, "cat /etc/wireguard/mesh.key")} {
		p.expect(t, "grep -rlF '"+strings.TrimSpace(key)+"' . /var/lib/settle /etc/wireguard/mesh", 1)
	}

	// A host joins whose name sorts first. Only its facts exist.
	const show = "ip -o address show wg0; wg show wg0 public-key; wg show wg0 allowed-ips"
	before := p.Shell(t, show)
	p.expect(t, `echo '  app1: {address: 192.0.2.3}' >>hosts.yaml
printf '  app1:\n    wireguard#wg0/public_key: "%s"\n' "$(wg genkey | wg pubkey)" >>hosts.facts.yaml
sed -i 's/db1: 10.8.0.2}/db1: 10.8.0.2, app1: 10.8.0.3}\n          endpoints: {app1: "2001:db8::3"}/' network.yaml
git commit -qam join; settle apply --limit web1; wg show wg0; `+query, 0, "reloaded", "10.8.0.3/32", "[2001:db8::3]:51820", "database")
	p.expect(t, "settle check --limit web1", 0, "no fault yet: no answer through the tunnel from app1; see")
	p.expect(t, `sed -i '$s/: .*/: ""/' hosts.facts.yaml; git commit -qam empty
settle apply --limit web1; settle check --limit web1`, 0, "there is no tunnel to app1")
	p.expect(t, revertTwoCommits+"settle apply --limit web1; "+query, 0, "reloaded")
	if after := p.Shell(t, show); after != before {
		t.Errorf("after a host has joined and left:\n%s\nbefore:\n%s", after, before)
	}
	p.expect(t, "systemctl restart wireguard-wg0; "+query, 0, "database")
	p.expect(t, "ip route del 10.8.0.0/24; settle check --limit web1; settle apply --limit web1; "+query, 0, "no route leads into the tunnels", "database")
	p.expect(t, "wg genkey | wg set wg0 private-key /dev/stdin; settle apply --limit web1; "+query, 0, "restore-peers", "database")
	p.expect(t, `wg set wg0 peer "$(wg show wg0 peers)" allowed-ips 10.8.0.9/32; settle check --limit web1; settle apply --limit web1; `+query, 0,
		"no tunnel takes the packets for 10.8.0.2", "restore-peers", "database")
	p.expect(t, "ip route add 10.8.0.2 dev lo; settle check --limit web1; ip route del 10.8.0.2", 0, "the route to 10.8.0.2 does not lead into wg0")
	p.expect(t, `systemctl stop wireguard-wg0
python3 -c 'import socket, subprocess
with socket.socket(type=socket.SOCK_DGRAM) as taken:
    taken.bind(("127.0.0.1", 51820))
    print("exit", subprocess.call(["/usr/local/lib/settle-alert-wireguard", "port", "wg0", "51820"]))'
systemctl start wireguard-wg0`, 0, "wg0 cannot listen, because python3 (pid ", "exit 1")
	p.expect(t, "/usr/local/lib/settle-alert-wireguard pears wg0", 1, "unknown question: pears")
	p.expect(t, "wg-quick down /etc/wireguard/mesh/wg0.conf; settle apply --limit web1; "+query, 0, "started", "database")
}
