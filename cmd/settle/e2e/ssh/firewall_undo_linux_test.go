package ssh

import (
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

const firewallsManifest = `name: firewalls
vars: {nftables: stopped, site: up, ufw: true}
checks:
  site: {command: grep -q up page, patience: 0}
resources:
  - ufw: [firewall: {force: true, when: var.ufw}]
  - file: [page: {path: page, content: "${var.site}"}]
  - service: [nftables: {ensure: "${var.nftables}", steady: 0s}]
`

// firewallUndos follow each other on one machine. "filters" shows that the kernel has ufw's rules afterwards.
var firewallUndos = []struct {
	situation, script string
	want              []string
}{
	{
		"an automatic undo stops nftables", "settle apply -q; settle apply -q --var nftables=running --var site=down",
		[]string{"rules of ufw are not loaded.*run ufw reload", "failing now: check:settle/firewall", "exit 1", "NOT ^filters"},
	},
	{"the advised command loads the rules", "ufw reload", []string{"^filters"}},
	{
		"settle undo stops nftables", "settle apply -q --again --var nftables=running; settle undo -q --yes",
		[]string{"rules of ufw are not loaded.*run ufw reload", "exit 1", "NOT ^filters"},
	},
	{
		"ufw is not declared", "settle apply -q --again --var nftables=running --var ufw=false; settle undo --yes",
		[]string{"^undone", "NOT not loaded", "exit 0"},
	},
	{
		"the rules survive a start of nftables", "systemctl start nftables; settle apply -q --again; ufw reload; settle undo --yes --only nftables",
		[]string{"service#nftables +started", "NOT not loaded", "exit 0", "^filters"},
	},
}

func tryUndoOfFirewalls(t *testing.T, m *machine.Machine) {
	t.Helper()
	const shell = accessShell + "mkdir -p firewalls; cd firewalls; export SETTLE_STATE_DIR=/root/firewalls-state\n"
	m.Shell(t, shell+"echo 'table inet empty' >/etc/nftables.conf; cp "+m.Write(t, "firewalls.yaml", firewallsManifest)+" settle.yaml")
	for _, run := range firewallUndos {
		out, _ := m.Run(t, "sh", "-c", shell+run.script+"\necho exit $?; iptables -C INPUT -j ufw-before-input && echo filters")
		expectMatch(t, run.situation, out, run.want...)
	}
}
