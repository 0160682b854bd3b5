//go:build unix

package main

import (
	"os"
	"slices"
)

// Mitogen is a plugin that speeds up Ansible by keeping one Python process running. Select it with --peers mitogen.
const (
	withMitogen    = "ansible with Mitogen"
	mitogenPlugins = "/usr/lib/python3/dist-packages/ansible_mitogen/plugins/strategy" // from Debian's ansible-mitogen
	mitogenEnv     = "ANSIBLE_STRATEGY=mitogen_linear ANSIBLE_STRATEGY_PLUGINS=" + mitogenPlugins + " "

	ansiblePackages = "ansible ansible-mitogen"
)

// hasPeer reports whether a competing tool is installed and selected. Mitogen runs only in disposable machines, which
// install it if --peers names it.
func (l *lab) hasPeer(name string) bool {
	if name == withMitogen {
		_, err := os.Stat(mitogenPlugins)
		return (err == nil || l.chosenPeers != "") && chosen(l.chosenPeers, "mitogen")
	}
	return slices.ContainsFunc(l.peers, func(p peer) bool { return p.name == name })
}
