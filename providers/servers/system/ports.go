package system

import (
	"os"
	"strings"
)

// ListPorts returns the ports that any process listens on, in hexadecimal, such as tcp/0050. The map is empty if /proc/net
// is unavailable.
func ListPorts() map[string]bool {
	const listening, unconnected = "0A", "07" // the states of include/net/tcp_states.h
	ports := map[string]bool{}
	for _, table := range []string{"tcp", "tcp6", "udp", "udp6"} {
		text, _ := os.ReadFile("/proc/net/" + table)
		for line := range strings.Lines(string(text)) {
			if f := strings.Fields(line); len(f) > 3 && (f[3] == listening || f[3] == unconnected && table[0] == 'u') {
				_, port, _ := strings.Cut(f[1], ":")
				ports[table[:3]+"/"+port] = true
			}
		}
	}
	return ports
}
