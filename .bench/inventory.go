//go:build unix

package main

import (
	"fmt"
	"strings"
)

// inventoryOf returns an inventory of n hosts in 50 groups, each host with an address and a variable.
func inventoryOf(n int) string {
	const groups = 50
	var text strings.Builder
	for g := range groups {
		fmt.Fprintf(&text, "[group%d]\n", g)
		for i := g; i < n; i += groups {
			fmt.Fprintf(&text, "host%d ansible_host=10.0.%d.%d port=%d\n", i, i/250, i%250, 8000+i)
		}
	}
	return text.String() + "[all:vars]\nansible_user=\"{{ admin }}\"\nadmin=deploy\n"
}

// readInventory benchmarks reading an inventory and resolving each host's login.
func readInventory(l *lab, n int) ([]program, error) {
	file, err := l.write("settle", "inventory", n, "hosts.ini", inventoryOf(n))
	return []program{{name: settled, argv: []string{l.settle, "plan", "--hosts", file, "--list-hosts"}, want: "deploy@10.0."}}, err
}

// shareOfHost benchmarks rendering, for one of n hosts, a template that lists the host's group. A local shell replaces ssh.
func shareOfHost(l *lab, n int) ([]program, error) {
	var file string
	for _, input := range [][2]string{
		{"hosts.ini", inventoryOf(n)},
		{"peers.j2", "{% for name in groups.group0 %}\n{{ hostvars[name].ansible_host }}:{{ hostvars[name].port }}\n{% endfor %}\n"},
		{"settle.yaml", "hosts: hosts.ini\nresources: [file: [/nonexistent/peers: {jinja: peers.j2}]]\n"},
	} {
		var err error
		if file, err = l.write("settle", "inventory-share", n, input[0], input[1]); err != nil {
			return nil, err
		}
	}
	argv := []string{"/usr/bin/env", "SETTLE_SSH=sh -c sh", "SETTLE_STATE_DIR=" + l.dir + "/inventory-state", l.settle, "render", "--limit", "host0", file}
	return []program{{name: settled, argv: argv, want: "10.0.", prepare: l.prime(argv), isPrimed: true}}, nil
}

// addressesOfAll benchmarks loading the manifest for one host that reads a gathered fact from n others. A local shell
// replaces ssh.
func addressesOfAll(l *lab, n int) ([]program, error) {
	var hosts, facts strings.Builder
	address := ""
	for i := range n {
		address = fmt.Sprintf("10.0.%d.%d", i/250, i%250)
		fmt.Fprintf(&hosts, "host%d\n", i)
		fmt.Fprintf(&facts, "  host%d:\n    ipv4: %q\n", i, address)
	}
	const manifest = `name: peers
hosts: hosts.ini
resources:
  - file:
      - /nonexistent/peers:
          content: ${join(map(inventory.groups.web, inventory.hosts[#].facts.ipv4), " ")}
`
	var file string
	for _, input := range [][2]string{
		{"hosts.ini", "[db]\nreader\n[web]\n" + hosts.String()}, {"hosts.ini.facts.yaml", "# settle gather writes this file.\npeers:\n" + facts.String()}, {"settle.yaml", manifest},
	} {
		var err error
		if file, err = l.write("settle", "site-load", n, input[0], input[1]); err != nil {
			return nil, err
		}
	}
	argv := []string{"/usr/bin/env", "SETTLE_SSH=sh -c sh", "SETTLE_STATE_DIR=" + l.dir + "/inventory-state", l.settle, "render", "--limit", "reader", file}
	return []program{{name: settled, argv: argv, want: address, prepare: l.prime(argv), isPrimed: true}}, nil // the first run uploads the settle binary
}
